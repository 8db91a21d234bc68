/*
 * A session whose connections outlive their leader: the rules K1 to K6 of the server's member/sessions/failover-rules.ts. One client writes through two
 * servers. The consensus is a log whose uncommitted end an election may cut anywhere. Two servers take turns to lead,
 * so a message can reach a later term of the leader that it was meant for.
 */

/* Bounds, properties, goals and mutations, as in settings.pml. */
byte epochsMax, writesMax, movesMax, breaksMax;
bool writtenOnce, rightReply, reconnectOrder, reachResend, reachRecognised;
bool unloggedMoves, staleStays, noRecognition, reclaimAnyEpoch, reclaimAnyOwner, noReclaimNeeded, resendAtOnce;

#define READ(name) now.name = getenv(#name) ? atoi(getenv(#name)) : 0

inline readSettings() {
  c_code {
    READ(epochsMax); READ(writesMax); READ(movesMax); READ(breaksMax);
    READ(writtenOnce); READ(rightReply); READ(reconnectOrder); READ(reachResend); READ(reachRecognised);
    READ(unloggedMoves); READ(staleStays); READ(noRecognition); READ(reclaimAnyEpoch); READ(reclaimAnyOwner);
    READ(noReclaimNeeded); READ(resendAtOnce);
  }
}

#define LOG_MAX 10
#define MOVE 100
#define NOBODY 2

/* An entry is MOVE or the number of a write. Entries up to `commit` are committed. */
byte entries[LOG_MAX], length, commit;
/* The leader, the length of its log when it was elected, and what it knows of the session. */
byte epoch = 1, leader, start, owner;

mtype = { none, opening, open, held, reclaiming, resuming, write, reclaim };

/* For each server: the epoch that it follows or 0, its leader, and how much it has applied. */
byte follows[2], leaderOf[2], applied[2];
/* Its connection: the state, the index that it began behind, the index that it waits for, and its unanswered writes. */
mtype state[2];
bool isStale[2];
byte tenure[2], awaited[2], first[2], count[2];
/* The messages from each server to each leader. The last field tells a sender which answer is for it. */
chan link[4] = [8] of { mtype, byte, byte };
#define LINK(s) link[2 * s + leaderOf[s]]
byte stream[2];

/* The client: its server and its last write. A read at index `readAt` has followed the writes up to `readAfter`. */
byte at, written, readAt, readAfter, moves, breaks;

/* Temporary within a step. */
byte i, value, tag, top;
mtype kind;

inline clear() { i = 0; value = 0; tag = 0; top = 0; kind = none }

inline close(s) { state[s] = none; isStale[s] = false; tenure[s] = 0; awaited[s] = 0; first[s] = 0; count[s] = 0 }

inline append(entry) { entries[length] = entry; length++ }

inline commitOne() {
  value = entries[commit];
  top = 0;
  for (i : 0 .. LOG_MAX - 1) { if :: i < commit && entries[i] != MOVE -> top = entries[i] :: else fi }
  commit++;
  if
  :: value != MOVE ->
    printf("write %d is committed\n", value);
    if :: value <= readAfter && commit > readAt -> assert(!reconnectOrder) :: else fi;
    if :: value <= top -> assert(!writtenOnce) :: else fi
  :: else
  fi
}

inline server(s) {
  if
  :: d_step { at == s && written < writesMax && state[s] != none && state[s] != opening ->
      written++;
      printf("server %d takes write %d\n", s, written);
      if :: count[s] == 0 -> first[s] = written :: else fi;
      count[s]++;
      if :: state[s] == open -> LINK(s) ! write, written, 0 :: else fi; clear() }
  /* K1. The old connection stays open on its server. */
  :: d_step { moves < movesMax && follows[s] == epoch ->
      moves++;
      printf("the client resumes its session on server %d\n", s);
      /* The request follows the server's earlier messages. */
      do :: nempty(LINK(s)) -> LINK(s) ? kind, value, tag :: empty(LINK(s)) -> break od;
      close(s);
      if :: owner != s && !unloggedMoves -> append(MOVE) :: else fi;
      at = s; owner = s; state[s] = opening; tenure[s] = length; clear() }
  :: d_step { state[s] == opening && applied[s] >= tenure[s] ->
      state[s] = open;
      if :: at == s -> printf("the client reads on server %d\n", s); readAt = applied[s]; readAfter = written :: else fi; clear() }
  :: d_step { follows[s] != 0 && (follows[s] != epoch || breaks < breaksMax) ->
      printf("server %d loses its leader\n", s);
      if :: follows[s] == epoch -> breaks++ :: else fi;
      follows[s] = 0; awaited[s] = 0; stream[s]++;
      /* K6 */
      if :: state[s] == opening || isStale[s] -> close(s) :: state[s] == none :: else -> state[s] = held fi; clear() }
  /* K4 */
  :: d_step { follows[s] == 0 && applied[s] >= start ->
      printf("server %d follows the leader of epoch %d\n", s, epoch);
      follows[s] = epoch; leaderOf[s] = leader;
      if :: state[s] == held -> state[s] = reclaiming; LINK(s) ! reclaim, epoch, stream[s] :: else fi; clear() }
  /* K5 */
  :: d_step { state[s] == resuming && (applied[s] >= awaited[s] || resendAtOnce) ->
      printf("server %d sends %d writes again\n", s, count[s]);
      if :: count[s] > 0 -> assert(!reachResend) :: else fi;
      for (i : 1 .. count[s]) { LINK(s) ! write, first[s] + i - 1, 0 }
      state[s] = open; awaited[s] = 0; clear() }
  :: d_step { applied[s] < commit && (follows[s] == 0 || follows[s] == epoch) ->
      value = entries[applied[s]];
      applied[s]++;
      if
      /* K2 */
      :: value == MOVE && state[s] != none && tenure[s] < applied[s] && !staleStays ->
        printf("server %d learns that its connection is stale\n", s);
        if :: state[s] == open || state[s] == opening -> isStale[s] = true :: else -> close(s) fi
      /* K3. An open connection knows its writes by their indexes. */
      :: value != MOVE && count[s] > 0 && (state[s] == open -> value == first[s] : !noRecognition) ->
        printf("server %d answers write %d\n", s, first[s]);
        if :: value != first[s] -> assert(!rightReply) :: else fi;
        if :: state[s] != open -> assert(!reachRecognised) :: else fi;
        count[s]--;
        first[s] = (count[s] == 0 -> 0 : first[s] + 1)
      :: else
      fi; clear() }
  :: d_step { nempty(link[2 * s + leader]) ->
      link[2 * s + leader] ? kind, value, tag;
      if
      :: kind == write && (owner == s || (owner == NOBODY && noReclaimNeeded)) ->
        printf("the leader proposes write %d of server %d\n", value, s);
        append(value)
      :: kind == reclaim ->
        if
        :: (value == epoch || reclaimAnyEpoch) && (owner == s || owner == NOBODY || reclaimAnyOwner) ->
          printf("the leader grants the reclaim of server %d from epoch %d\n", s, value);
          owner = s;
          if :: state[s] == reclaiming && tag == stream[s] -> state[s] = resuming; awaited[s] = length :: else fi
        :: else -> if :: state[s] == reclaiming && tag == stream[s] -> close(s) :: else fi
        fi
      :: else
      fi; clear() }
  /* A link breaks, and loses all that is on its way. Its server notices that before it sends more. */
  :: d_step { follows[s] == 0 && nempty(LINK(s)) ->
      printf("the messages of server %d are lost\n", s);
      do :: nempty(LINK(s)) -> LINK(s) ? kind, value, tag :: empty(LINK(s)) -> break od; clear() }
  fi
}

/* The next leader keeps the entries that are committed now. Other runs have committed more of them before. */
inline elect(next) {
  d_step { epoch < epochsMax ->
    epoch++;
    printf("leader %d is elected in epoch %d, with %d of %d entries\n", next, epoch, commit, length);
    for (i : commit .. LOG_MAX - 1) { entries[i] = 0 }
    leader = next; length = commit; start = commit; owner = NOBODY; clear() }
}

active proctype world() {
  readSettings();
  d_step { follows[0] = 1; follows[1] = 1; state[0] = open; state[1] = none; clear() }
end:
  do
  :: server(0)
  :: server(1)
  :: d_step { commit < length -> commitOne(); clear() }
  :: elect(0)
  :: elect(1)
  od
}
