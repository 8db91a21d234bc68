// Curator's locks, elections and barriers: see ../src/breadth/rows/recipes-locks.ts.
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMultiLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Revoker;
import org.apache.curator.utils.CloseableExecutorService;

final class LockRows {
  /** Curator's double barrier can miss the moment at which all have entered. */
  private static final int BARRIER_SECONDS = 20;

  private LockRows() {}

  private static void use(InterProcessLock lock) throws Exception {
    lock.acquire();
    lock.release();
  }

  static void addTo(Map<String, Stage.Row> rows) {
    addLocks(rows);
    addElections(rows);
    addBarriers(rows);
  }

  private static void addLocks(Map<String, Stage.Row> rows) {
    rows.put("Mutex, # callers of one client", (s, zk) -> {
      var mutex = new InterProcessMutex(zk, s.path);
      return s.byCallers(caller -> use(mutex));
    });
    rows.put("Mutex, # clients", (s, unused) -> {
      var mutexes = s.clients(s.size).stream().map(zk -> new InterProcessMutex(zk, s.path)).toList();
      return Stage.together(s.size, at -> use(mutexes.get(at)));
    });
    rows.put("Locks, # callers with a new key each",
        (s, zk) -> s.byCallers(caller -> use(new InterProcessMutex(zk, s.path + "/" + Stage.freshName()))));
    rows.put("ReadWriteLock, # readers and a writer", (s, zk) -> {
      var lock = new InterProcessReadWriteLock(zk, s.path);
      return Stage.together(s.size + 1, at -> use(at == 0 ? lock.writeLock() : lock.readLock()));
    });
    rows.put("MultiLock of #", (s, zk) -> {
      var paths = new ArrayList<String>();
      Stage.times(s.size, at -> paths.add(s.child(at)));
      var all = new InterProcessMultiLock(zk, paths);
      return Stage.inTurn(at -> use(all));
    });
    rows.put("requestRevocation, among # contenders",
        (s, zk) -> Stage.inTurn(at -> Revoker.attemptRevoke(zk, s.child(0))));
    rows.put("Semaphore of 5, # callers", (s, zk) -> {
      var semaphore = new InterProcessSemaphoreV2(zk, s.path, 5);
      return s.byCallers(caller -> semaphore.acquire().close());
    });
    rows.put("Semaphore with # leases out", (s, zk) -> {
      var semaphore = new InterProcessSemaphoreV2(zk, s.path, s.size + 5);
      return Stage.inTurn(at -> semaphore.acquire().close());
    });
    rows.put("Semaphore, # leases at once", (s, zk) -> {
      var semaphore = new InterProcessSemaphoreV2(zk, s.path, s.size);
      return Stage.inTurn(at -> semaphore.returnAll(semaphore.acquire(s.size)));
    });
  }

  private static void addElections(Map<String, Stage.Row> rows) {
    rows.put("LeaderLatch, # clients in turn", (s, unused) -> {
      var clients = s.clients(s.size);
      return Stage.together(s.size, at -> {
        try (var latch = new LeaderLatch(clients.get(at), s.path)) {
          latch.start();
          latch.await();
        }
      });
    });
    rows.put("LeaderSelector, # clients in turn", (s, unused) -> {
      var clients = s.clients(s.size);
      return Stage.together(s.size, at -> {
        var led = new CountDownLatch(1);
        var listener = new LeaderSelectorListenerAdapter() {
          @Override
          public void takeLeadership(CuratorFramework zk) {
            led.countDown();
          }
        };
        try (var selector = new LeaderSelector(clients.get(at), s.path, new CloseableExecutorService(Stage.POOL), listener)) {
          selector.start();
          led.await();
        }
      });
    });
    rows.put("observeLeader, the first of # candidates",
        (s, zk) -> Stage.inTurn(at -> new LeaderLatch(zk, s.path).getLeader()));
  }

  private static void addBarriers(Map<String, Stage.Row> rows) {
    rows.put("Barrier, for each of # waiters", (s, zk) -> repeats -> s.size * Stage.times(repeats, repeat -> {
      var barrier = new DistributedBarrier(zk, s.path);
      var begun = new CountDownLatch(s.size);
      barrier.setBarrier();
      var waiting = Stage.POOL.submit(() -> Stage.atOnce(s.size, at -> {
        begun.countDown();
        new DistributedBarrier(zk, s.path).waitOnBarrier();
      }));
      begun.await();
      zk.checkExists().forPath(s.path);
      barrier.removeBarrier();
      waiting.get();
    }));
    rows.put("DoubleBarrier, for each of # clients", (s, unused) -> {
      var clients = s.clients(s.size);
      return repeats -> s.size * Stage.times(repeats, repeat -> {
        String path = s.fresh();
        Stage.atOnce(s.size, at -> {
          var barrier = new DistributedDoubleBarrier(clients.get(at), path, s.size);
          barrier.enter(BARRIER_SECONDS, TimeUnit.SECONDS);
          barrier.leave(BARRIER_SECONDS, TimeUnit.SECONDS);
        });
      });
    });
  }
}
