import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** The lock client for ZooKeeper's protocol. src/lock-client.ts describes its arguments, commands and replies. */
public final class Locks {
  private static final String LOCK = "/rookery-bench-lock";
  private static final String WATCHED = "/rookery-bench-watched";
  private static final int TIMEOUT_SECONDS = 60;

  private final List<CuratorFramework> sessions = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  /** When each watch event arrived, by System.nanoTime(). */
  private final BlockingQueue<Long> events = new LinkedBlockingQueue<>();

  public static void main(String[] args) {
    try {
      new Locks(args[0].split(","), Integer.parseInt(args[1])).serve();
      System.exit(0);
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  private Locks(String[] hosts, int count) throws Exception {
    for (int i = 0; i < count; i++) sessions.add(connect(hosts[i % hosts.length]));
    sessions.get(0).create().orSetData().forPath(WATCHED);
    Watcher watcher = event -> {
      if (event.getType() == Watcher.Event.EventType.NodeDataChanged) events.add(System.nanoTime());
    };
    // A write makes the watcher's server catch up, so that it reports no earlier change.
    sessions.get(1).setData().forPath(WATCHED);
    sessions.get(1).getZookeeperClient().getZooKeeper().addWatch(WATCHED, watcher, AddWatchMode.PERSISTENT);
  }

  private static CuratorFramework connect(String host) throws InterruptedException {
    // The ensemble tracker would let the session move to another server.
    CuratorFramework session =
        CuratorFrameworkFactory.builder().connectString(host).ensembleTracker(false).retryPolicy(new RetryNTimes(0, 0)).build();
    session.start();
    if (!session.blockUntilConnected(TIMEOUT_SECONDS, TimeUnit.SECONDS)) throw new IllegalStateException("cannot connect to " + host);
    return session;
  }

  private void serve() throws Exception {
    System.out.println("ready");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ");
      long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(words[1]));
      System.out.println("result " + (words[0].equals("lock") ? contend(Integer.parseInt(words[2]), until) : watch(until)));
    }
  }

  private List<Long> contend(int contenders, long until) throws Exception {
    AtomicBoolean held = new AtomicBoolean();
    AtomicInteger lastHolder = new AtomicInteger(-1);
    List<Callable<List<Long>>> loops = new ArrayList<>();
    for (int i = 0; i < contenders; i++) {
      int self = i;
      InterProcessMutex mutex = new InterProcessMutex(sessions.get(i), LOCK);
      loops.add(() -> {
        List<Long> waits = new ArrayList<>();
        for (long from = System.nanoTime(); from < until; from = System.nanoTime()) {
          mutex.acquire();
          try {
            if (held.getAndSet(true)) throw new IllegalStateException("two contenders hold the lock");
            long now = System.nanoTime();
            if (lastHolder.getAndSet(self) != self && now < until) waits.add((now - from) / 1000);
            held.set(false);
          } finally {
            mutex.release();
          }
        }
        return waits;
      });
    }
    List<Long> all = new ArrayList<>();
    for (Future<List<Long>> loop : threads.invokeAll(loops)) all.addAll(loop.get());
    return all;
  }

  private List<Long> watch(long until) throws Exception {
    ZooKeeper writer = sessions.get(0).getZookeeperClient().getZooKeeper();
    byte[] value = new byte[128];
    List<Long> delays = new ArrayList<>();
    for (long from = System.nanoTime(); from < until; from = System.nanoTime()) {
      writer.setData(WATCHED, value, -1);
      Long arrived = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (arrived == null) throw new IllegalStateException("a write had no watch event");
      if (arrived < from) throw new IllegalStateException("a watch event came before its write");
      delays.add((arrived - from) / 1000);
    }
    return delays;
  }
}
