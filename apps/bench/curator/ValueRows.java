// Curator's counters and values: see ../src/breadth/rows/recipes-values.ts.
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.CachedAtomicLong;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicValue;
import org.apache.curator.framework.recipes.atomic.PromotedToLock;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.framework.recipes.shared.SharedCountListener;
import org.apache.curator.framework.recipes.shared.SharedCountReader;
import org.apache.curator.framework.recipes.shared.SharedValue;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.BoundedExponentialBackoffRetry;
import org.apache.curator.retry.RetryForever;

final class ValueRows {
  private ValueRows() {}

  /** With the pauses and the lock of our Counter. */
  private static DistributedAtomicLong counter(CuratorFramework zk, String path) {
    var lock = PromotedToLock.builder().lockPath(path + "-lock").retryPolicy(new RetryForever(1));
    return new DistributedAtomicLong(
        zk, path, new BoundedExponentialBackoffRetry(2, 100, 10), lock.timeout(1, TimeUnit.MINUTES).build());
  }

  private static void increment(DistributedAtomicLong counter) throws Exception {
    boolean isDone;
    do {
      isDone = counter.increment().succeeded();
    } while (!isDone);
  }

  static void addTo(Map<String, Stage.Row> rows) {
    addCounters(rows);
    rows.put("AtomicValue.compareAndSet of # B", (s, zk) -> {
      var value = new DistributedAtomicValue(zk, s.path, new RetryForever(1));
      byte[] data = new byte[s.size];
      Arrays.fill(data, (byte) 'v');
      return Stage.inTurn(at -> value.compareAndSet(data, data));
    });
    rows.put("SharedValue.set of # B", (s, zk) -> {
      byte[] data = new byte[s.size];
      var value = s.later(new SharedValue(zk, s.path, data));
      value.start();
      return Stage.inTurn(at -> value.setValue(data));
    });
    rows.put("SharedCount, a change for each of # followers", (s, zk) -> {
      var seen = new Semaphore(0);
      var count = new AtomicInteger();
      Stage.times(s.size, at -> {
        var follower = s.later(new SharedCount(zk, s.path, 0));
        follower.start();
        follower.addListener(new SharedCountListener() {
          @Override
          public void countHasChanged(SharedCountReader reader, int value) {
            seen.release();
          }

          @Override
          public void stateChanged(CuratorFramework client, ConnectionState state) {}
        });
      });
      return repeats -> s.size * Stage.times(repeats, at -> {
        zk.setData().forPath(s.path, ByteBuffer.allocate(4).putInt(count.incrementAndGet()).array());
        seen.acquire(s.size);
      });
    });
  }

  private static void addCounters(Map<String, Stage.Row> rows) {
    rows.put("Counter.increment, # callers of one client", (s, zk) -> {
      var counter = counter(zk, s.path);
      return s.byCallers(caller -> increment(counter));
    });
    rows.put("Counter.increment, # clients", (s, unused) -> {
      var counters = s.clients(s.size).stream().map(zk -> counter(zk, s.path)).toList();
      return Stage.together(s.size, at -> increment(counters.get(at)));
    });
    rows.put("a new Counter and four increments, # callers", (s, zk) -> s.byCallers(caller -> {
      var counter = counter(zk, s.path + "/" + Stage.freshName());
      Stage.times(4, at -> increment(counter));
    }));
    rows.put("IdGenerator, for each id of a block of #", (s, zk) -> {
      var ids = new CachedAtomicLong(counter(zk, s.path), s.size);
      return repeats -> Stage.times(repeats * s.size, at -> ids.next());
    });
  }
}
