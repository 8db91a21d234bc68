// What a row of Breadth.java works with, as `Stage` in ../src/breadth/row.ts.
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.retry.RetryOneTime;

final class Stage {
  interface Row {
    Run prepare(Stage stage, CuratorFramework zk) throws Exception;
  }

  /** Returns the number of operations. */
  interface Run {
    int run(int repeats) throws Exception;
  }

  interface Act {
    void run(int at) throws Exception;
  }

  interface Step {
    CuratorOp at(int at) throws Exception;
  }

  static final byte[] SMALL = new byte[100];
  static final int SESSION_TIMEOUT_MS = 600_000;
  /** Its threads never end, since the CPU time of an ended thread cannot be read. */
  static final ExecutorService POOL =
      new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.DAYS, new SynchronousQueue<>());

  private static final int STEPS = 500;
  private static final AtomicInteger PATHS = new AtomicInteger();
  private static CuratorFramework shared;

  final int size;
  final String path;
  final String address;
  final CuratorFramework setup;
  /** Precedes each run, with its repetitions, and does not count. */
  Act before = repeats -> {};

  private final Deque<AutoCloseable> held = new ArrayDeque<>();
  private final List<CuratorFramework> clients = new ArrayList<>();

  Stage(int size, String path, String port, String serverPort) throws Exception {
    this.size = size;
    this.path = path;
    this.address = "127.0.0.1:" + port;
    if (shared == null) shared = open("127.0.0.1:" + serverPort);
    this.setup = shared;
  }

  private static CuratorFramework open(String address) throws Exception {
    var zk =
        CuratorFrameworkFactory.builder()
            .connectString(address)
            .sessionTimeoutMs(SESSION_TIMEOUT_MS)
            .ensembleTracker(false)
            .retryPolicy(new RetryOneTime(10))
            .build();
    zk.start();
    zk.blockUntilConnected();
    return zk;
  }

  CuratorFramework client() throws Exception {
    clients.add(open(address));
    return clients.getLast();
  }

  List<CuratorFramework> clients(int count) throws Exception {
    var all = new ArrayList<CuratorFramework>();
    times(count, at -> all.add(client()));
    return all;
  }

  <T extends AutoCloseable> T later(T thing) {
    held.push(thing);
    return thing;
  }

  void close() throws Exception {
    while (!held.isEmpty()) held.pop().close();
    // Each close sleeps for 100 ms.
    atOnce(clients.size(), at -> clients.get(at).close());
    clients.clear();
  }

  String fresh() {
    return path + "-" + freshName();
  }

  static String freshName() {
    return Integer.toString(10_000_000 + PATHS.getAndIncrement());
  }

  String child(int at) {
    return path + "/child-" + at;
  }

  static int times(int count, Act act) throws Exception {
    for (int at = 0; at < count; at++) act.run(at);
    return count;
  }

  /** Each call has its own thread. */
  static int atOnce(int count, Act act) throws Exception {
    if (count == 1) return times(1, act);
    var all = new ArrayList<Future<Integer>>();
    times(count, at -> all.add(POOL.submit(() -> times(1, once -> act.run(at)))));
    for (var one : all) one.get();
    return count;
  }

  static Run inTurn(Act act) {
    return repeats -> times(repeats, act);
  }

  /** Each of `size` callers makes as many calls as there are repetitions. */
  Run byCallers(Act act) {
    return repeats -> repeats * atOnce(size, caller -> times(repeats, at -> act.run(caller)));
  }

  /** In each repetition, `count` callers make one call each. */
  static Run together(int count, Act act) {
    return repeats -> count * times(repeats, at -> atOnce(count, act));
  }

  static void inTransactions(CuratorFramework zk, int count, Step step) throws Exception {
    for (int first = 0; first < count; first += STEPS) {
      var steps = new ArrayList<CuratorOp>();
      for (int at = first; at < Math.min(count, first + STEPS); at++) steps.add(step.at(at));
      zk.transaction().forOperations(steps);
    }
  }
}
