/*
 * Election, replication, reconfiguration, disk replacement, bootstrap and the format change, for three server ids with two disks each.
 * README.md has the rules (V1, R2, ...), the properties and the abstractions.
 *
 * Each process of the model is a disk with the server that runs on it. A request and its reply are one step, and no step is ever forced, which covers lost
 * messages, partitions and crashes. A leader keeps the promises and acknowledgements that it got, even if their disk is lost since.
 */
#include "settings.pml"

/* ── Voters ─────────────────────────────────────────────────────────────────────────────────────────────────────────── */

/*
 * A set of voters has one bit for each pair of server id and disk id. Traces print them in the same way:
 *   bits 0-2   1a 2a 3a   the first disk of each server
 *   bits 3-5   1b 2b 3b   its second disk
 *   bits 6-8   1* 2* 3*   its legacy id, which stands for a vote without a named disk (U1)
 */
#define DISKS 6
#define BIT(n) (1 << (n))
#define FIRST_DISKS 7
#define REAL_DISKS 63
#define SECOND_DISKS(servers) ((servers) << 3)
#define LEGACY_IDS(servers) ((servers) << 6)
#define SERVERS_OF(set) (((set) | (set) >> 3 | (set) >> 6) & 7)
#define ALL_IDS_OF(servers) ((servers) | SECOND_DISKS(servers) | LEGACY_IDS(servers))
#define IS_LEGACY(set) ((set) > REAL_DISKS)
#define LINES (BIT(serverLines) - 1)

byte bitCount[8];
#define IS_MAJORITY(set, voters) (2 * bitCount[SERVERS_OF((set) & (voters))] > bitCount[SERVERS_OF(voters)])
/* For each set of servers, one bit for each set of which it holds a majority. */
byte majorityIn[8];
#define HAS_MAJORITIES(set, sets) (((sets) & ~majorityIn[SERVERS_OF(set)]) == 0)

/* ── State ──────────────────────────────────────────────────────────────────────────────────────────────────────────── */

mtype = { START, WRITE, JOINT, FINAL, CANDIDATE, LEADER };

/* All entries ever appended, numbered in that order. A log is identified by its last entry, and entry 0 is the empty log. */
#define ENTRIES 14
typedef Entry {
  mtype kind;
  byte epoch;
  short prefix;     /* the set of entries in the log that ends here */
  short voters;     /* the newest configuration in that log ... */
  short previous;   /* ... and the one before it, */
  bool isJoint;     /* which still counts if this is set */
  bool isResized;   /* an entry has changed the servers, so the server.N lines count no more */
  byte unlogged;    /* the servers in `voters` that only the edited lines name */
  byte late;        /* epoch start: the servers that it adds to a log of its leader alone, and that have not promised */
  byte opener;      /* epoch start, with single edits: its leader's server, as a set */
  byte needs;       /* with single edits: one bit for each set of servers of which a leader with this log needs a majority (U6) */
  short acks        /* who has acknowledged the entry to its leader, until that commits it or steps down */
}
Entry entry[ENTRIES];
byte entries;

typedef Disk {
  short ids;        /* durable: its disk id, and its server's legacy id if it is the first disk or vouched for */
  byte epoch;       /* durable: the highest epoch that it has promised */
  byte last;        /* durable: its log */
  mtype role;       /* 0 for a follower */
  short promises;   /* candidate: who has promised its epoch */
  byte commit;      /* leader: the newest entry that it has committed; 0 until it is established */
  byte change;      /* leader: the newest configuration entry that it has appended */
  byte came;        /* newcomer: the newest entry that any leader had appended when it was vouched for */
  byte confirmed    /* newcomer, in 441c09a: the epoch whose leader has admitted it */
}
Disk disk[DISKS];

byte running;       /* the disks that exist */
byte connected;     /* those of them that leaders see as connected; the others still take every step */
byte joined;        /* those that have stored the cluster id, and so are not empty */
byte newcomers;     /* those that an operator has vouched for, until they have served */
bool isOldRelease;
byte linesOf[3];    /* with single edits: the servers in each server's lines */
byte writes, faults, resizes, moves, formats, edits, singleEdits;

/* History, for the properties. */
byte commitIn[8];   /* for each epoch, the longest log that a leader of that or a lower epoch has committed */
#define COMMITTED commitIn[epochsMax]
byte opened;        /* the set of epochs that have had a leader */
byte leaderOf[8];   /* with local commits: the disk that has led each epoch */
byte intact;        /* the disks that an operator may rely on: first disks, and second disks whose replacement has completed */
bool wasStuck;      /* nobody could be elected when the new release took over */

/* Scratch variables. Every step clears them, so that they do not tell equal states apart. */
byte ix, other, newest, isElectable, hasIntactQuorum;
short chosen, granted;
#define CLEAR_SCRATCH ix = 0; other = 0; newest = 0; isElectable = 0; hasIntactQuorum = 0; chosen = 0; granted = 0

#define TIP(d) entry[disk[d].last]
#define HOLDS(log, e) (entry[log].prefix & BIT(e))
#define IS_NEWER(a, b) (entry[a].epoch > entry[b].epoch || (entry[a].epoch == entry[b].epoch && a > b))
#define IS_RUNNING(d) (running & BIT(d))
#define IS_ESTABLISHED(d) (disk[d].commit > 0)
#define MAY_CHANGE(d) (IS_ESTABLISHED(d) && disk[d].commit >= disk[d].change && !TIP(d).isJoint)
#define IS_NAMED(d, tip) ((singleEditsMax > 0 && entries > 0 && d < 3) || (disk[d].ids & (tip.voters | tip.previous)))
/* For each server its first disk, unless only its second disk is connected. */
#define REPLACED ((connected >> 3) & ~connected)
#define CURRENT_DISKS ((FIRST_DISKS & ~REPLACED) | SECOND_DISKS(REPLACED))

#define MAY_NAME_DISKS (!legacy || formats > 0)
#define LOGGED(tip) (SERVERS_OF(tip.voters | tip.previous) & ~tip.unlogged)
#define IS_NEWCOMER(d) ((newcomers & BIT(d) & ~TIP(d).voters) && !noNewcomers)
/* U2: whether disk d may stand in for a lost disk of a server that this log names. */
#define STANDS_IN(d, tip) (IS_NEWCOMER(d) && !(BIT(d) & (tip.voters | tip.previous)) && ((LOGGED(tip) & BIT((d) % 3)) || newcomersAreGuests))

/* U1: a second disk that a joint entry names has no legacy id in the previous configuration. */
#define OLD_VOTES(set, tip) ((set) & ~LEGACY_IDS((tip.voters >> 3) & FIRST_DISKS & ~(set)))

/* V1 and V2: the only predicate that decides who counts. */
#define IS_QUORUM(set, tip) (IS_MAJORITY(set, tip.voters) && (!tip.isJoint || noJointQuorum || IS_MAJORITY(OLD_VOTES(set, tip), tip.previous)))

/* V4: whether disk d would promise an epoch to candidate c. A pre-vote asks the same. */
#define WOULD_PROMISE(d, c) (IS_RUNNING(d) && (noLogComparison || !IS_NEWER(disk[d].last, disk[c].last)) \
  && (!onlyVotersPromise || IS_NAMED(d, TIP(d))) && !STANDS_IN(d, TIP(c)))

#define REQUIRE(property, condition) assert(!property || (condition))
#define REACH(goal, condition) assert(!goal || !(condition))

/* Arguments of printf, for "%d%c" and for "{1%c 2%c 3%c}". */
#define NAME(d) d % 3 + 1, 'a' + d / 3
#define LETTER(set, s) ((set) & BIT(s) -> 'a' : ((set) & BIT(s + 3) -> 'b' : ((set) & BIT(s + 6) -> '*' : '-')))
#define NAMES(set) LETTER(set, 0), LETTER(set, 1), LETTER(set, 2)

/* ── Election and replication ───────────────────────────────────────────────────────────────────────────────────────── */

inline stepDown(d) {
  if
  :: disk[d].role == LEADER ->
    for (ix : 1 .. entries) { entry[ix].acks = (entry[ix].epoch == disk[d].epoch -> 0 : entry[ix].acks) }
  :: else
  fi;
  disk[d].role = 0; disk[d].promises = 0; disk[d].commit = 0; disk[d].change = 0
}

/* Appends an entry that leaves the configuration as it is. */
inline append(l, entryKind) {
  entries++;
  entry[entries].kind = entryKind;
  entry[entries].epoch = disk[l].epoch;
  entry[entries].prefix = TIP(l).prefix | BIT(entries);
  entry[entries].voters = TIP(l).voters;
  entry[entries].previous = TIP(l).previous;
  entry[entries].isJoint = TIP(l).isJoint;
  entry[entries].isResized = TIP(l).isResized;
  entry[entries].needs = (singleEditsMax > 0 -> BIT(SERVERS_OF(TIP(l).voters)) : 0);
  entry[entries].acks = disk[l].ids;
  disk[l].last = entries
}

inline propose(l) {
  writes++;
  append(l, WRITE);
  printf("%d%c appends a write as entry %d\n", NAME(l), entries)
}

/* V3. Any disk that the last two configurations name may claim an epoch at any time, so safety holds for every way to elect. */
#define MAY_CLAIM(c) (IS_NAMED(c, TIP(c)) && (singleEditsMax == 0 || (disk[c].last > 0 && (linesOf[(c) % 3] & BIT(c)))) \
  && !IS_NEWCOMER(c) && disk[c].epoch < epochsMax && !(upgrade && isOldRelease))
inline claim(c) {
  stepDown(c);
  disk[c].epoch++; disk[c].role = CANDIDATE; disk[c].promises = disk[c].ids;
  printf("%d%c claims epoch %d\n", NAME(c), disk[c].epoch)
}

#define MAY_PROMISE(d, c) (disk[c].role == CANDIDATE && disk[d].epoch < disk[c].epoch && IS_NAMED(d, TIP(c)) && WOULD_PROMISE(d, c))
inline promise(d, c) {
  stepDown(d);
  disk[d].epoch = disk[c].epoch;
  disk[c].promises = disk[c].promises | disk[d].ids;
  printf("%d%c promises epoch %d to %d%c\n", NAME(d), disk[c].epoch, NAME(c))
}

/* V5 and U4 */
#define ELECTS(set, tip) (IS_QUORUM(set, tip) && (!tip.unlogged || noNewcomers || IS_MAJORITY(set, ALL_IDS_OF(LOGGED(tip)))))
/* U6 */
#define MAY_OPEN(c) (disk[c].role == CANDIDATE && (singleEditsMax == 0 -> ELECTS(disk[c].promises, TIP(c)) \
  : HAS_MAJORITIES(disk[c].promises, (linesAlone -> 0 : TIP(c).needs) | BIT(linesOf[(c) % 3]))))
inline open(c) {
  entry[entries + 1].late = (LOGGED(TIP(c)) == BIT(c % 3) -> TIP(c).unlogged & ~SERVERS_OF(disk[c].promises) : 0);
  append(c, START);
  nameDisks(c);
  if
  :: singleEditsMax > 0 -> TIP(c).voters = linesOf[c % 3]; TIP(c).opener = BIT(c % 3); findNeeds()
  :: else
  fi;
  disk[c].role = LEADER; disk[c].promises = 0;
  printf("%d%c is elected and starts epoch %d with entry %d: {1%c 2%c 3%c}\n", NAME(c), disk[c].epoch, entries, NAMES(TIP(c).voters));
  REQUIRE(oneLeader, !(opened & BIT(disk[c].epoch)));
  opened = opened | BIT(disk[c].epoch);
  leaderOf[disk[c].epoch] = (localCommits -> c : 0)
}

/* U5. Until then only the other disks can commit, so they have left behind whatever the lost disk had promised. */
#define IS_LATE(d, l) (disk[l].commit == 0 && (TIP(l).late & BIT((d) % 3)))
#define IS_ADMITTED(d, l) (!STANDS_IN(d, TIP(l)) || admitAtOnce || IS_LATE(d, l) \
  || (isOldRelease -> disk[d].confirmed == disk[l].epoch : disk[l].commit > disk[d].came))

/* V5. A disk follows an elected leader without comparing logs, even if it promised that epoch to another candidate. */
#define MAY_REPLICATE(l, d) (disk[l].role == LEADER && IS_RUNNING(d) && disk[d].epoch <= disk[l].epoch && IS_NAMED(d, TIP(l)) \
  && IS_ADMITTED(d, l) && !HOLDS(disk[d].last, disk[l].last))
inline replicate(l, d) {
  stepDown(d);
  disk[d].epoch = disk[l].epoch;
  newest = (singleEntries -> 1 : disk[l].last);
  do
  :: !HOLDS(disk[l].last, newest) || HOLDS(disk[d].last, newest) -> newest++
  :: else -> break
  od;
  printf("%d%c takes the log of %d%c up to entry %d\n", NAME(d), NAME(l), newest);
  REQUIRE(durability, !(TIP(d).prefix & entry[commitIn[disk[l].epoch]].prefix & ~entry[newest].prefix));
  disk[d].last = newest;
  for (ix : disk[l].commit + 1 .. newest) {
    entry[ix].acks = entry[ix].acks | (entry[ix].epoch == disk[l].epoch -> disk[d].ids : 0)
  }
}

/* V6. Only entries of the leader's own epoch collect acknowledgements. It commits at once, which is the worst case for safety. */
inline commitWhenAcknowledged(l) {
  newest = 0;
  for (ix : disk[l].commit + 1 .. disk[l].last) {
    if
    :: disk[l].role == LEADER && entry[ix].epoch == disk[l].epoch && HOLDS(disk[l].last, ix) && IS_QUORUM(entry[ix].acks, TIP(l)) &&
        (linesAlone || HAS_MAJORITIES(entry[ix].acks, entry[ix].needs)) ->
      entry[ix].acks = 0; newest = ix
    :: else
    fi
  }
  if
  :: newest > 0 ->
    disk[l].commit = newest;
    printf("  %d%c commits up to entry %d\n", NAME(l), newest);
    recordCommit();
    findNeeds()
  :: else
  fi
}

/*
 * V7 lets a follower know of a commit that its leader never learns of. So these steps take replication apart. A follower that holds the start of
 * its epoch takes the next entry at any time, even when the leader has stepped down or is lost. Its acknowledgement arrives later, or never.
 */
#define IS_IN_EPOCH(d) (disk[d].last > 0 && (TIP(d).epoch == disk[d].epoch || localAfterPromise))
#define MAY_TAKE_LATE(d) (localCommits && disk[d].role == 0 && IS_IN_EPOCH(d) && leaderOf[TIP(d).epoch] != d)
inline takeLate(d) {
  for (ix : disk[d].last + 1 .. entries) { newest = (newest == 0 && entry[ix].epoch == TIP(d).epoch -> ix : newest) }
  if
  :: newest > 0 && (IS_NAMED(d, entry[newest]) || localByServerId) ->
    disk[d].last = newest;
    printf("%d%c takes entry %d, and its leader does not hear of that\n", NAME(d), newest)
  :: else
  fi
}

#define MAY_ACKNOWLEDGE(l, d) (localCommits && disk[l].role == LEADER && disk[d].epoch == disk[l].epoch && TIP(d).epoch == disk[l].epoch \
  && disk[d].last > disk[l].commit && !(TIP(d).acks & BIT(d)))
inline acknowledge(l, d) {
  printf("%d%c hears that %d%c holds entry %d\n", NAME(l), NAME(d), disk[d].last);
  for (ix : disk[l].commit + 1 .. disk[d].last) {
    entry[ix].acks = entry[ix].acks | (entry[ix].epoch == disk[l].epoch -> disk[d].ids : 0)
  }
}

/*
 * V7. Writes are durable at once, so the leader has announced every entry that it has sent. Only an established leader appends behind its epoch
 * start. The follower judges by its own log, which may lack the leader's newest configuration.
 */
#define PAIR(d) (disk[leaderOf[(localAfterPromise -> TIP(d).epoch : disk[d].epoch)]].ids | (localByServerId -> ALL_IDS_OF(BIT((d) % 3)) : disk[d].ids))
#define IS_ANNOUNCED(d, e) ((IS_IN_EPOCH(d) && entry[e].epoch == TIP(d).epoch && entry[e].kind != START) \
  || (localInAnyEpoch && disk[leaderOf[disk[d].epoch]].role == LEADER && disk[leaderOf[disk[d].epoch]].epoch == disk[d].epoch \
    && HOLDS(disk[leaderOf[disk[d].epoch]].last, e)))
#define MAY_COMMIT_LOCALLY(d, e) (localCommits && disk[d].role == 0 && HOLDS(disk[d].last, e) && !HOLDS(COMMITTED, e) && IS_ANNOUNCED(d, e) \
  && (IS_QUORUM(PAIR(d), TIP(d)) || localWithoutQuorum) && HAS_MAJORITIES(PAIR(d), entry[e].needs))
inline commitLocally(d, e) {
  newest = e;
  printf("%d%c commits up to entry %d by itself\n", NAME(d), newest);
  REACH(reachLocalCommit, disk[leaderOf[disk[d].epoch]].role != LEADER);
  recordCommit();
  findNeeds()
}

/*
 * U6. A log needs the voters of its newest committed entry, and those of all later ones. Every disk learns of a commit at once, which is the
 * worst case for safety. A leader that was the only voter leaves nothing behind.
 */
inline findNeeds() {
  for (ix : 1 .. (singleEditsMax > 0 -> entries : 0)) {
    granted = 0;
    for (other : 1 .. ix) {
      chosen = (HOLDS(COMMITTED, other) || granted == BIT(entry[other].opener) || newestStartAlone -> 0 : granted);
      granted = (HOLDS(ix, other) -> chosen | BIT(SERVERS_OF(entry[other].voters)) : granted)
    }
    entry[ix].needs = granted
  }
}

inline recordCommit() {
  REQUIRE(durability, HOLDS(newest, COMMITTED) || HOLDS(COMMITTED, newest));
  REACH(reachWrite, entry[newest].kind == WRITE && entry[newest].epoch > 1);
  REACH(reachFormat, !IS_LEGACY(entry[newest].voters) && (entry[newest].voters & intact & ~FIRST_DISKS));
  REACH(reachRecovery, wasStuck && !IS_LEGACY(entry[newest].voters));
  REACH(reachEdit, edits > 0 && entry[newest].kind == WRITE && (entry[newest].voters & ~ALL_IDS_OF(LINES)));
  REACH(reachSingleEdit, entry[newest].kind == WRITE && SERVERS_OF(entry[newest].voters) != LINES);
  for (ix : COMMITTED + 1 .. newest) {
    if
    :: HOLDS(newest, ix) && entry[ix].kind == FINAL ->
      chosen = entry[ix].voters; granted = entry[ix].previous;
      REACH(reachResize, SERVERS_OF(chosen) != SERVERS_OF(granted));
      REACH(reachMove, SERVERS_OF(chosen) == SERVERS_OF(granted));
      intact = intact | (chosen & REAL_DISKS & ~newcomers)
    :: else
    fi
  }
  for (ix : entry[newest].epoch .. epochsMax) { commitIn[ix] = (newest > commitIn[ix] -> newest : commitIn[ix]) }
}

/* ── Changing the configuration ─────────────────────────────────────────────────────────────────────────────────────── */

/* R1. Adding and removing servers and moving a vote all begin with this entry. Its voters are in `chosen`. */
inline beginChange(l) {
  append(l, JOINT);
  TIP(l).previous = TIP(l).voters; TIP(l).voters = chosen; TIP(l).isJoint = true;
  disk[l].change = entries;
  joined = joined | (chosen & running);
  intact = intact & ~((chosen >> 3) & FIRST_DISKS);
  printf(" with entry %d: {1%c 2%c 3%c}\n", entries, NAMES(chosen))
}

/* R2 */
#define MAY_END_CHANGE(l) (TIP(l).isJoint && IS_ESTABLISHED(l) && (disk[l].commit >= disk[l].change || earlyFinal))
inline endChange(l) {
  append(l, FINAL);
  TIP(l).isJoint = false;
  disk[l].change = entries;
  printf("%d%c ends the change with entry %d\n", NAME(l), entries)
}

/*
 * N2. Without a permit, the servers of the lines stay a majority. Nobody calls one that was removed, so they also stay members unless the loss of a
 * quorum excuses a second bootstrap.
 */
#define KEEPS_LINES(servers) ((permit || IS_MAJORITY(LINES, servers) || outgrowsLines) && (lossExcuses || ((servers) & LINES) == LINES))
#define MAY_RESIZE(l, servers) (resizes < resizesMax && MAY_CHANGE(l) && servers != SERVERS_OF(TIP(l).voters) \
  && ((permit && !markers) || isOldRelease || KEEPS_LINES(servers)))
inline resize(l, servers) {
  resizes++;
  chosen = TIP(l).voters | (CURRENT_DISKS & ~ALL_IDS_OF(SERVERS_OF(TIP(l).voters)));
  chosen = chosen & ALL_IDS_OF(servers);
  printf("%d%c changes the servers", NAME(l));
  beginChange(l);
  TIP(l).isResized = true
}

/* R3. The vote of server s moves from its first disk, or from its legacy id, to its second disk. */
#define MAY_MOVE(l, s) (moves < movesMax && MAY_CHANGE(l) && MAY_NAME_DISKS && l != s && IS_RUNNING(s + 3) \
  && (TIP(l).voters & disk[s].ids & ~disk[s + 3].ids || TIP(l).voters & BIT(s)) \
  && (!(connected & BIT(s)) || isOldRelease || moveFromConnected))
inline moveVote(l, s) {
  moves++;
  chosen = (TIP(l).voters & ~ALL_IDS_OF(BIT(s))) | BIT(s + 3);
  printf("%d%c moves the vote of server %d", NAME(l), s + 1);
  beginChange(l);
  REQUIRE(stableVote, !(connected & BIT(s)))
}

/* ── Votes without a named disk ─────────────────────────────────────────────────────────────────────────────────────── */

/* U2. An operator vouches that the first disk is gone for good, and the empty second disk presents the server's legacy id. */
#define MAY_VOUCH(d) ((legacy || edits > 0) && d >= 3 && IS_RUNNING(d) && disk[d].ids == BIT(d) && disk[d].last == 0 \
  && (!IS_RUNNING(d % 3) || vouchBesideTwin))
inline vouch(d) {
  disk[d].ids = disk[d].ids | LEGACY_IDS(BIT(d - 3));
  newcomers = newcomers | BIT(d); joined = joined | BIT(d); disk[d].came = (isOldRelease -> 0 : entries);
  printf("%d%c is vouched for, and presents itself as %d*\n", NAME(d), d - 2)
}

/*
 * 441c09a has no U5, and relies on time: a leader steps down within an election timeout unless a quorum of the other disks is still in its
 * epoch, and that is over before an operator has replaced a disk.
 */
#define ANSWER(x, l) (IS_RUNNING(x) && disk[x].epoch == disk[l].epoch && IS_ADMITTED(x, l) -> disk[x].ids : 0)
#define ANSWERS(l) (ANSWER(0, l) | ANSWER(1, l) | ANSWER(2, l) | ANSWER(3, l) | ANSWER(4, l) | ANSWER(5, l))
#define MAY_CONFIRM(l, d) (isOldRelease && disk[l].role == LEADER && !IS_ADMITTED(d, l) && IS_NAMED(d, TIP(l)) && disk[d].epoch <= disk[l].epoch)
inline confirm(l, d) {
  granted = ANSWERS(l);
  if
  :: IS_QUORUM(granted, TIP(l)) || stoppedClocks ->
    disk[d].confirmed = disk[l].epoch;
    printf("%d%c admits %d%c\n", NAME(l), NAME(d))
  :: else
  fi
}

#define MAY_SERVE(d, l) ((newcomers & BIT(d)) && IS_ESTABLISHED(l) && disk[d].epoch == disk[l].epoch && HOLDS(disk[d].last, disk[l].commit))
inline serve(d) {
  newcomers = newcomers & ~BIT(d); intact = intact | (TIP(d).isJoint -> 0 : BIT(d)); disk[d].came = 0; disk[d].confirmed = 0;
  printf("%d%c serves, and is no newcomer any more\n", NAME(d));
  REACH(reachVouched, d >= 3)
}

/* U3. The change of format moves no vote by itself. */
#define MAY_CHANGE_FORMAT(l) (formats < formatsMax && IS_ESTABLISHED(l))
inline changeFormat(l) {
  formats++;
  printf("%d%c changes the format\n", NAME(l))
}

/* U3. The epoch start that c has just appended names each disk that has promised under a legacy id. */
inline nameDisks(c) {
  if
  :: MAY_NAME_DISKS && !isOldRelease && !TIP(c).isResized && !TIP(c).isJoint ->
    granted = ALL_IDS_OF((TIP(c).voters & (formatKeepsDisks -> LEGACY_IDS(7) : disk[c].promises)) >> 6);
    chosen = (formatKeepsDisks -> FIRST_DISKS : disk[c].promises & REAL_DISKS) & granted;
    TIP(c).voters = (TIP(c).voters & ~granted) | (chosen & ~(chosen >> 3))
  :: else
  fi
}

/* U4. An operator stops all servers, gives them lines for three, and vouches for the new ones. */
inline editLines() {
  edits++;
  chosen = FIRST_DISKS & ~LINES;
  for (other : 0 .. DISKS - 1) { stepDown(other) }
  for (ix : 1 .. entries) { entry[ix].voters = entry[ix].voters | LEGACY_IDS(chosen); entry[ix].unlogged = chosen }
  entry[0].voters = (noNewcomers -> LEGACY_IDS(7) : 0);
  newcomers = newcomers | (chosen & running); joined = joined | (chosen & running);
  for (other : 0 .. 2) { disk[other].came = (chosen & running & BIT(other) -> entries : 0) }
  printf("all servers restart with lines for servers 1 to 3\n")
}

/* U6. An operator restarts one server with any lines that name it. */
#define MAY_EDIT(d, servers) (singleEdits < singleEditsMax && entries > 0 && d < 3 && ((servers) & BIT(d)) && (servers) != linesOf[(d) % 3])
inline editOne(d, servers) {
  singleEdits++;
  stepDown(d);
  linesOf[d % 3] = servers;
  printf("%d%c restarts with the lines {1%c 2%c 3%c}\n", NAME(d), NAMES(servers))
}

/* U7. Leader l crashes without its epoch start. It has sent that to disk d, unless the start changes the voters. */
#define MAY_LOSE_START(l, d) (lostStarts && faults < faultsMax && l != d && d < 3 && disk[l].role == LEADER && !IS_ESTABLISHED(l) \
  && disk[d].epoch == disk[l].epoch && TIP(l).acks == disk[l].ids)
inline loseStart(l, d) {
  faults++;
  for (ix : 1 .. disk[l].last - 1) { newest = (HOLDS(disk[l].last, ix) -> ix : newest) }
  disk[d].last = (sendsStartEarly || SERVERS_OF(TIP(l).voters) == SERVERS_OF(entry[newest].voters) -> disk[l].last : disk[d].last);
  printf("%d%c crashes without entry %d, and the log of %d%c ends at entry %d\n", NAME(l), disk[l].last, NAME(d), disk[d].last);
  stepDown(l);
  disk[l].last = newest
}

/*
 * In 441c09a every epoch start repeats the disks that the one before named (`givenMembers`), and the format change makes the core enforce them
 * (`newRoster`). It is modelled for a healthy ensemble only, as one step on all servers.
 */
#define MAY_ENFORCE_DISKS(l) (MAY_CHANGE(l) && IS_LEGACY(TIP(l).voters) && SERVERS_OF(intact & running) == LINES)
inline enforceDisks(l) {
  for (ix : 1 .. entries) { entry[ix].voters = SERVERS_OF(entry[ix].voters) }
  printf("%d%c changes the format: the epoch starts name {1%c 2%c 3%c}\n", NAME(l), NAMES(TIP(l).voters))
}
#define ARE_DISKS_ENFORCED (isOldRelease && legacy && entries > 0 && !IS_LEGACY(entry[1].voters))

/* U1. All servers restart with the new release, which reads only the server ids of those epoch starts. */
inline upgradeRelease() {
  findElectable();
  wasStuck = !isElectable; isOldRelease = false; formats++;
  for (other : 0 .. DISKS - 1) { stepDown(other) }
  for (ix : 1 .. entries) { entry[ix].voters = (noTranslation -> entry[ix].voters : LEGACY_IDS(entry[ix].voters)) }
  printf("all servers restart with the new release\n")
}

/* ── Faults and bootstrap ───────────────────────────────────────────────────────────────────────────────────────────── */

#define MAY_FAIL(d) (faults < faultsMax && !lostStarts && entries > 0 && IS_RUNNING(d) && !ARE_DISKS_ENFORCED)
#define HAS_SPARE(d) (d < 3 && disk[(d + 3) % DISKS].ids == 0)

inline startSecondDisk(d) {
  running = running | BIT(d + 3); connected = connected | BIT(d + 3);
  disk[d + 3].ids = (voteByServerId -> ALL_IDS_OF(BIT(d)) : BIT(d + 3));
  printf("%d%c starts empty\n", NAME((d + 3)))
}

inline lose(d) {
  faults++;
  stepDown(d);
  disk[d].epoch = 0; disk[d].last = 0; disk[d].came = 0; disk[d].confirmed = 0;
  intact = intact & ~newcomers; newcomers = newcomers & ~BIT(d);
  running = running & ~BIT(d); connected = connected & ~BIT(d); joined = joined & ~BIT(d);
  printf("%d%c is lost\n", NAME(d));
  if
  :: HAS_SPARE(d) -> startSecondDisk(d)
  :: else
  fi
}

inline disconnect(d) {
  connected = connected & ~BIT(d);
  printf("%d%c keeps running, but leaders take it for gone\n", NAME(d))
}

/* N1. The first bootstrap includes the first election. A later one is only checked: the model does not run a second ensemble. */
#define EMPTY_DISKS (running & ~joined & ALL_IDS_OF(LINES))
#define IS_CALLED (!isOldRelease && !partitions && (disk[0].last | disk[1].last | disk[2].last | disk[3].last | disk[4].last | disk[5].last))
#define MAY_BOOTSTRAP (edits == 0 && (SERVERS_OF(EMPTY_DISKS) == LINES || (majorityBootstraps && IS_MAJORITY(SERVERS_OF(EMPTY_DISKS), LINES))) \
  && (!permit || entries == 0 || reusablePermit || markers) && (!IS_CALLED || (markers && markerIgnoresCalls)))
inline bootstrap() {
  printf("{1%c 2%c 3%c} are empty and bootstrap an ensemble\n", NAMES(EMPTY_DISKS));
  if
  :: entries == 0 ->
    entries = 1; opened = BIT(1); joined = LINES;
    entry[1].kind = START; entry[1].epoch = 1; entry[1].prefix = BIT(1);
    entry[1].voters = (legacy -> LEGACY_IDS(LINES) : LINES);
    for (ix : 0 .. serverLines - 1) { disk[ix].epoch = 1; disk[ix].last = 1 }
    for (ix : 1 .. epochsMax) { commitIn[ix] = 1 }
    disk[0].role = LEADER; disk[0].commit = 1;
    findNeeds();
    printf("  1a leads epoch 1 and commits entry 1: {1%c 2%c 3%c}\n", NAMES(entry[1].voters))
  :: else ->
    findElectable();
    for (ix : 0 .. DISKS - 1) { REQUIRE(oneEnsemble, disk[ix].last == 0 || (lossExcuses && !isElectable)) }
    REACH(reachSplitBrain, isElectable)
  fi
}

/* ── Properties of a state ──────────────────────────────────────────────────────────────────────────────────────────── */

/* V3. A voter must stand. So must a removed voter, until its removal is committed. */
#define IS_SETTLED(tip) (!tip.isJoint && (removedNeverStands || (!entry[COMMITTED].isJoint && entry[COMMITTED].voters == tip.voters)))
#define MUST_STAND(c) ((disk[c].ids & TIP(c).voters) || (IS_NAMED(c, TIP(c)) && !IS_SETTLED(TIP(c))))

/* Whether some disk would win a pre-vote if all running disks could talk. The same quorum then elects it and commits its epoch start. */
inline findElectable() {
  isElectable = false;
  for (other : 0 .. DISKS - 1) {
    if
    :: !isElectable && MUST_STAND(other) && !IS_NEWCOMER(other) ->
      granted = 0;
      for (ix : 0 .. DISKS - 1) { granted = granted | (WOULD_PROMISE(ix, other) -> disk[ix].ids : 0) }
      isElectable = ELECTS(granted, TIP(other))
    :: else
    fi
  }
}

/* Whether a majority of the servers has an intact disk, in the committed configuration and in each one that may still be committed. */
inline findIntactQuorum() {
  granted = ALL_IDS_OF(SERVERS_OF(intact & running));
  hasIntactQuorum = ELECTS(granted, entry[COMMITTED]);
  for (ix : 0 .. DISKS - 1) {
    hasIntactQuorum = hasIntactQuorum && (!IS_NEWER(disk[ix].last, COMMITTED) || IS_QUORUM(granted, TIP(ix)))
  }
}

inline checkState() {
  for (ix : 0 .. DISKS - 1) {
    REQUIRE(durability, disk[ix].role != LEADER || HOLDS(disk[ix].last, commitIn[disk[ix].epoch]))
  }
  findElectable();
  findIntactQuorum();
  REQUIRE(availability, isElectable || !hasIntactQuorum || (upgrade && isOldRelease))
}

/* ── Steps ──────────────────────────────────────────────────────────────────────────────────────────────────────────── */

inline setUp() {
  readSettings();
  for (ix : 1 .. 7) { bitCount[ix] = bitCount[ix / 2] + ix % 2 }
  for (ix : 0 .. 63) { majorityIn[ix / 8] = majorityIn[ix / 8] | (IS_MAJORITY(ix / 8, ix % 8) -> BIT(ix % 8) : 0) }
  for (ix : 0 .. 2) { disk[ix].ids = BIT(ix) | LEGACY_IDS(BIT(ix)); linesOf[ix] = LINES }
  running = FIRST_DISKS; connected = FIRST_DISKS; intact = FIRST_DISKS;
  isOldRelease = release441c09a
}

/* trace.pml takes the same steps, in the order of a trace. */
#ifndef TRACE

#define STEP(guard, action) :: d_step { guard -> action; CLEAR_SCRATCH }
#define LEADER_STEP(guard, action) STEP(guard, action; commitWhenAcknowledged(me))
#define WITH_PEER(d) STEP(MAY_PROMISE(d, me), promise(d, me)) LEADER_STEP(MAY_REPLICATE(me, d), replicate(me, d)) \
  STEP(MAY_LOSE_START(me, d), loseStart(me, d)) STEP(MAY_CONFIRM(me, d), confirm(me, d)) STEP(MAY_SERVE(d, me), serve(d)) LEADER_STEP(MAY_ACKNOWLEDGE(me, d), acknowledge(me, d))
#define FOR_SERVER(s) LEADER_STEP(MAY_MOVE(me, s), moveVote(me, s))
#define RESIZE_TO(servers) LEADER_STEP(MAY_RESIZE(me, servers), resize(me, servers))
#define EDIT_TO(servers) STEP(MAY_EDIT(me, servers), editOne(me, servers))

proctype server(byte me) {
  do
  STEP(MAY_CLAIM(me), claim(me))
  LEADER_STEP(MAY_OPEN(me), open(me))
  LEADER_STEP(IS_ESTABLISHED(me) && writes < writesMax, propose(me))
  WITH_PEER(0) WITH_PEER(1) WITH_PEER(2) WITH_PEER(3) WITH_PEER(4) WITH_PEER(5)
  STEP(MAY_TAKE_LATE(me), takeLate(me))
  STEP(MAY_COMMIT_LOCALLY(me, disk[me].last), commitLocally(me, disk[me].last))

  RESIZE_TO(1) RESIZE_TO(2) RESIZE_TO(3) RESIZE_TO(4) RESIZE_TO(5) RESIZE_TO(6) RESIZE_TO(7)
  EDIT_TO(1) EDIT_TO(2) EDIT_TO(3) EDIT_TO(4) EDIT_TO(5) EDIT_TO(6) EDIT_TO(7)
  FOR_SERVER(0) FOR_SERVER(1) FOR_SERVER(2)
  STEP(!isOldRelease && MAY_CHANGE_FORMAT(me), changeFormat(me))
  STEP(isOldRelease && MAY_ENFORCE_DISKS(me), enforceDisks(me))
  LEADER_STEP(MAY_END_CHANGE(me), endChange(me))

  STEP(MAY_FAIL(me), lose(me))
  STEP(twins && MAY_FAIL(me) && HAS_SPARE(me), faults++; startSecondDisk(me))
  STEP(MAY_VOUCH(me), vouch(me))
  STEP(me < 3 && (connected & BIT(me)) && IS_RUNNING(me + 3), disconnect(me))
  od
}

init {
  d_step { setUp() }
  atomic { run server(0); run server(1); run server(2); run server(3); run server(4); run server(5) }
  do
  STEP(entries > 0, checkState())
  STEP(MAY_BOOTSTRAP, bootstrap())
  STEP(entries > 0 && edits < editsMax, editLines())
  STEP(upgrade && ARE_DISKS_ENFORCED, upgradeRelease())
  od
}

#endif
