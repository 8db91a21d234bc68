/*
 * What a line of configurations.txt can set. The verifier reads each setting from the environment variable of the same name (default 0), so one
 * build serves all configurations. Settings are constant during a search.
 */

/* The scenario. */
bool release441c09a;   /* Follow the rules of release 441c09a instead of the new ones. */
bool upgrade;          /* The new release may replace 441c09a, once that has changed the format. */
byte serverLines;      /* The server.N lines name servers 1 to this. */
bool permit;           /* Bootstrap needs a one-time permit (N1). */
bool legacy;           /* The ensemble starts in a format that names server ids only. */
bool partitions;       /* Empty servers may hear no call of a server with data. */
bool stoppedClocks;    /* A leader of 441c09a may stay for any time after it has lost its quorum. The new rules always allow that. */
bool twins;            /* A second disk may start while the first one runs. */
bool markers;          /* Every empty disk has a file `initialize`, which takes the place of the permit. */
bool lossExcuses;      /* A second bootstrap is allowed if the first ensemble has lost its quorum. */
bool lostStarts;       /* A leader may crash before the start of its epoch is on its own disk. */
bool singleEntries;    /* Replicate one entry a step instead of the whole log. */
bool localCommits;     /* Followers commit by themselves (V7), and entries and acknowledgements may be late. */

/* The bounds: how often each thing happens in one run, at most. */
byte epochsMax, writesMax, faultsMax, resizesMax, movesMax, formatsMax, editsMax;
byte singleEditsMax;   /* Edits of one server's lines. They do not combine with lost disks or resizes. */

/* The properties to check. */
bool oneLeader, durability, oneEnsemble, availability, stableVote;

/* The goals to reach. Each is asserted to be unreachable, so that its counterexample is a witness. */
bool reachWrite, reachResize, reachMove, reachVouched, reachFormat, reachRecovery, reachEdit, reachSingleEdit, reachSplitBrain, reachLocalCommit;

/* The mutations. Each removes one rule, or one part of a rule. */
bool voteByServerId, noLogComparison, onlyVotersPromise, removedNeverStands;
bool noJointQuorum, earlyFinal, moveFromConnected;
bool outgrowsLines, sendsStartEarly, reusablePermit, majorityBootstraps, markerIgnoresCalls;
bool localWithoutQuorum, localByServerId, localInAnyEpoch, localAfterPromise;
bool linesAlone, newestStartAlone;
bool noNewcomers, newcomersAreGuests, admitAtOnce, vouchBesideTwin, formatKeepsDisks, noTranslation;

#define READ(name) now.name = getenv(#name) ? atoi(getenv(#name)) : 0

inline readSettings() {
  c_code {
    READ(release441c09a); READ(upgrade); READ(serverLines); READ(permit); READ(legacy); READ(partitions); READ(twins); READ(singleEntries);
    READ(epochsMax); READ(writesMax); READ(faultsMax); READ(resizesMax); READ(movesMax); READ(formatsMax); READ(editsMax);
    READ(oneLeader); READ(durability); READ(oneEnsemble); READ(availability); READ(stableVote);
    READ(reachWrite); READ(reachResize); READ(reachMove); READ(reachVouched); READ(reachFormat); READ(reachRecovery); READ(reachEdit); READ(reachSplitBrain);
    READ(voteByServerId); READ(noLogComparison); READ(onlyVotersPromise); READ(removedNeverStands);
    READ(noJointQuorum); READ(earlyFinal); READ(moveFromConnected);
    READ(reusablePermit); READ(majorityBootstraps);
    READ(noNewcomers); READ(newcomersAreGuests); READ(admitAtOnce); READ(stoppedClocks); READ(vouchBesideTwin);
    READ(formatKeepsDisks); READ(noTranslation);
    READ(lossExcuses); READ(lostStarts); READ(outgrowsLines); READ(sendsStartEarly);
    READ(markers); READ(singleEditsMax); READ(reachSingleEdit); READ(markerIgnoresCalls); READ(linesAlone); READ(newestStartAlone);
    READ(localCommits); READ(reachLocalCommit); READ(localWithoutQuorum); READ(localByServerId); READ(localInAnyEpoch); READ(localAfterPromise);
  }
}
