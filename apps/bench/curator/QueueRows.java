// Curator's queues: see ../src/breadth/rows/recipes-queues.ts.
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.zookeeper.CreateMode;

final class QueueRows {
  private static final int CLIENTS = 8;
  /** One item as DistributedQueue stores it: a version, an item's opcode, its length and bytes, and the end's opcode. */
  private static final byte[] FRAMED =
      ByteBuffer.allocate(110).putInt(0x10001).put((byte) 1).putInt(100).put(Stage.SMALL).put((byte) 2).array();

  private static final QueueSerializer<byte[]> BYTES = new QueueSerializer<>() {
    @Override
    public byte[] serialize(byte[] item) {
      return item;
    }

    @Override
    public byte[] deserialize(byte[] bytes) {
      return bytes;
    }
  };

  private QueueRows() {}

  private static void addItems(CuratorFramework zk, String prefix, int count, byte[] data) throws Exception {
    Stage.inTransactions(zk, count,
        at -> zk.transactionOp().create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath(prefix, data));
  }

  /** DistributedQueue with a lock path, which also handles each item at least once. */
  private static Stage.Run draining(Stage s, List<CuratorFramework> clients, Executor executor) {
    List<String> paths = new ArrayList<>();
    List<DistributedQueue<byte[]>> queues = new ArrayList<>();
    Stage.Act closeAll = unused -> {
      while (!queues.isEmpty()) queues.removeLast().close();
    };
    s.later(() -> closeAll.run(0));
    // The queues are closed only now, since their threads end with them.
    s.before = repeats -> {
      closeAll.run(0);
      Stage.times(repeats, repeat -> {
        paths.add(s.setup.create().forPath(s.fresh()));
        addItems(s.setup, paths.getLast() + "/queue-", s.size, FRAMED);
      });
    };
    return repeats -> s.size * Stage.times(repeats, repeat -> {
      String path = paths.removeLast();
      var left = new CountDownLatch(s.size);
      var consumer = new QueueConsumer<byte[]>() {
        @Override
        public void consumeMessage(byte[] item) {
          left.countDown();
        }

        @Override
        public void stateChanged(CuratorFramework zk, ConnectionState state) {}
      };
      for (var zk : clients) {
        queues.add(QueueBuilder.builder(zk, consumer, BYTES, path).lockPath(path + "-locks").executor(executor).buildQueue());
        queues.getLast().start();
      }
      left.await();
    });
  }

  static void addTo(Map<String, Stage.Row> rows) {
    addSimple(rows);
    rows.put("Queue.consume, for each of # items", (s, zk) -> draining(s, List.of(zk), Runnable::run));
    var threads = Executors.newFixedThreadPool(32);
    rows.put("Queue.consume with concurrency 32, for each of # items", (s, zk) -> draining(s, List.of(zk), threads));
    rows.put("Queue.consume by 8 clients, for each of # items", (s, zk) -> draining(s, s.clients(CLIENTS), Runnable::run));
    rows.put("IdQueue.offer and removeId, beside # items", (s, zk) -> {
      var queue = s.later(QueueBuilder.builder(zk, null, BYTES, s.path).putInBackground(false).buildIdQueue());
      queue.start();
      return Stage.inTurn(at -> {
        queue.put(Stage.SMALL, "own", 1, TimeUnit.MINUTES);
        queue.remove("own");
      });
    });
  }

  private static void addSimple(Map<String, Stage.Row> rows) {
    rows.put("Queue.offer, # callers", (s, zk) -> {
      var queue = new SimpleDistributedQueue(zk, s.path);
      return s.byCallers(caller -> queue.offer(Stage.SMALL));
    });
    rows.put("Queue.take from a backlog of #", (s, zk) -> {
      var queue = new SimpleDistributedQueue(zk, s.path);
      s.before = repeats -> addItems(s.setup, s.path + "/qn-", repeats, Stage.SMALL);
      return Stage.inTurn(at -> queue.take());
    });
    rows.put("Queue.take by 8 clients, from a backlog of #", (s, unused) -> {
      var queues = s.clients(CLIENTS).stream().map(zk -> new SimpleDistributedQueue(zk, s.path)).toList();
      s.before = repeats -> addItems(s.setup, s.path + "/qn-", CLIENTS * repeats, Stage.SMALL);
      return repeats -> repeats * Stage.atOnce(CLIENTS, client -> Stage.times(repeats, at -> queues.get(client).take()));
    });
    rows.put("Queue.take after others took #", (s, zk) -> {
      List<SimpleDistributedQueue> queues = new ArrayList<>();
      s.before = repeats -> Stage.times(repeats, repeat -> {
        String path = s.setup.create().forPath(s.fresh());
        addItems(s.setup, path + "/qn-", s.size + 2, Stage.SMALL);
        queues.add(new SimpleDistributedQueue(zk, path));
        queues.getLast().take();
        Stage.inTransactions(s.setup, s.size,
            at -> s.setup.transactionOp().delete().forPath(String.format("%s/qn-%010d", path, at + 1)));
      });
      return Stage.inTurn(at -> queues.removeLast().take());
    });
    rows.put("Queue.peek and size of #", (s, zk) -> {
      var queue = new SimpleDistributedQueue(zk, s.path);
      return Stage.inTurn(at -> {
        queue.peek();
        zk.getChildren().forPath(s.path);
      });
    });
  }
}
