// ZooKeeper's Java client, and Curator where that lacks a method: see ../src/breadth/rows/client.ts.
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

final class ClientRows {
  private interface PlainRow {
    Stage.Run prepare(Stage stage, ZooKeeper zk) throws Exception;
  }

  private interface Call {
    void begin(int at, Runnable done) throws Exception;
  }

  private static final Watcher IGNORE = event -> {};

  private ClientRows() {}

  private static Stage.Row plain(PlainRow row) {
    return (stage, zk) -> row.prepare(stage, zk.getZookeeperClient().getZooKeeper());
  }

  /** Asynchronous calls, with at most `width` in flight. */
  private static int pipeline(int count, int width, Call call) throws Exception {
    var free = new Semaphore(width);
    Stage.times(count, at -> {
      free.acquire();
      call.begin(at, free::release);
    });
    free.acquire(width);
    return count;
  }

  private static Stage.Row getting(String below) {
    return plain((s, zk) -> repeats -> pipeline(repeats * s.size, s.size,
        (at, done) -> zk.getData(s.path + below, false, (code, path, context, data, stat) -> done.run(), null)));
  }

  private static String levels(int count) {
    return "/level".repeat(count - 1);
  }

  static void addTo(Map<String, Stage.Row> rows) {
    addValues(rows);
    addTrees(rows);
    addWatches(rows);
    rows.put("connect, addAuth, exists and close, # at once", (s, unused) -> s.byCallers(caller -> {
      var zk = new ZooKeeper(s.address, Stage.SESSION_TIMEOUT_MS, IGNORE);
      try {
        zk.addAuthInfo("digest", "bob:secret".getBytes());
        zk.exists("/", false);
      } finally {
        zk.close();
      }
    }));
  }

  private static void addValues(Map<String, Stage.Row> rows) {
    rows.put("get of # B", plain((s, zk) -> Stage.inTurn(at -> zk.getData(s.path, false, new Stat()))));
    rows.put("set of # B", plain((s, zk) -> {
      byte[] data = new byte[s.size];
      return Stage.inTurn(at -> zk.setData(s.path, data, -1));
    }));
    rows.put("createOrSet of # B", (s, zk) -> {
      byte[] data = new byte[s.size];
      return Stage.inTurn(at -> zk.create().orSetData().forPath(s.path, data));
    });
    rows.put("create and delete of # B", plain((s, zk) -> {
      byte[] data = new byte[s.size];
      return Stage.inTurn(at ->
          zk.delete(zk.create(s.path + "/new", data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, new Stat()), -1));
    }));
    rows.put("get, # in flight", getting(""));
    rows.put("get with a signal and a timeout, # in flight", getting(""));
    rows.put("get that finds nothing, # in flight", getting("/missing"));
    rows.put("set, # in flight", plain((s, zk) -> repeats -> pipeline(repeats * s.size, s.size,
        (at, done) -> zk.setData(s.path, Stage.SMALL, -1, (code, path, context, stat) -> done.run(), null))));
    rows.put("exists, sync, whoAmI and getConfig, among # znodes", plain((s, zk) -> Stage.inTurn(at -> {
      zk.exists(s.path, false);
      zk.sync(s.path);
      zk.whoAmI();
      zk.getConfig(false, new Stat());
    })));
    rows.put("setAcl and getAcl of # entries", plain((s, zk) -> {
      var acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
      Stage.times(s.size - 1, at -> acl.add(new ACL(1, new Id("ip", "10.0." + (at >> 8) + "." + (at & 255)))));
      return Stage.inTurn(at -> {
        zk.setACL(s.path, acl, -1);
        zk.getACL(s.path, new Stat());
      });
    }));
    rows.put("transaction of #", plain((s, zk) -> Stage.inTurn(repeat -> {
      var steps = new ArrayList<Op>();
      Stage.times(s.size, at -> steps.add(Op.setData(s.child(at), Stage.SMALL, -1)));
      zk.multi(steps);
    })));
    rows.put("reads of #", plain((s, zk) -> Stage.inTurn(repeat -> {
      var steps = new ArrayList<Op>();
      Stage.times(s.size, at -> steps.add(Op.getData(s.child(at))));
      zk.multi(steps);
    })));
  }

  private static void addTrees(Map<String, Stage.Row> rows) {
    Stage.Row listing = plain((s, zk) -> Stage.inTurn(at -> zk.getChildren(s.path, false, new Stat())));
    rows.put("getChildren of #", listing);
    rows.put("getChildren of # Chinese names", listing);
    rows.put("listChildren of #, which are childPages, sorted",
        plain((s, zk) -> Stage.inTurn(at -> Collections.sort(zk.getChildren(s.path, false)))));
    rows.put("getAllChildrenNumber and getEphemerals of #", (s, curator) -> {
      Stage.inTransactions(curator, s.size,
          at -> curator.transactionOp().create().withMode(CreateMode.EPHEMERAL).forPath(s.child(at), Stage.SMALL));
      var zk = curator.getZookeeperClient().getZooKeeper();
      return Stage.inTurn(at -> {
        zk.getAllChildrenNumber(s.path);
        zk.getEphemerals(s.path);
      });
    });
    rows.put("ensurePath of # levels that exist",
        plain((s, zk) -> Stage.inTurn(at -> ZKPaths.mkdirs(zk, s.path + levels(s.size)))));
    rows.put("ensurePath of # new levels",
        plain((s, zk) -> Stage.inTurn(at -> ZKPaths.mkdirs(zk, s.fresh() + levels(s.size)))));
    rows.put("subtree of #", plain((s, zk) -> Stage.inTurn(at -> ZKUtil.listSubTreeBFS(zk, s.path))));
    rows.put("deleteRecursive of #", plain((s, zk) -> {
      List<String> paths = new ArrayList<>();
      s.before = repeats -> Stage.times(repeats, repeat -> {
        String path = s.setup.create().forPath(s.fresh());
        paths.add(path);
        Stage.inTransactions(s.setup, s.size,
            at -> s.setup.transactionOp().create().forPath(path + "/child-" + at, Stage.SMALL));
      });
      return Stage.inTurn(at -> ZKUtil.deleteRecursive(zk, paths.removeLast(), 1000));
    }));
  }

  private static void addWatches(Map<String, Stage.Row> rows) {
    rows.put("get with a watch, for each of # znodes", plain((s, zk) -> repeats -> pipeline(repeats * s.size, 100,
        (at, done) -> zk.getData(s.child(at % s.size), IGNORE, (code, path, context, data, stat) -> done.run(), null))));
    rows.put("exists with a watch and unwatch, beside # watches", plain((s, zk) -> {
      pipeline(s.size, 100, (at, done) -> zk.exists(s.child(at), IGNORE, (code, path, context, stat) -> done.run(), null));
      return Stage.inTurn(at -> {
        zk.exists(s.path, IGNORE);
        zk.removeAllWatches(s.path, Watcher.WatcherType.Data, false);
      });
    }));
    rows.put("watch, for each of # events at once", (s, curator) -> {
      var events = new Semaphore(0);
      curator.getZookeeperClient().getZooKeeper()
          .addWatch(s.path, event -> events.release(), AddWatchMode.PERSISTENT_RECURSIVE);
      return repeats -> s.size * Stage.times(repeats, repeat -> {
        Stage.inTransactions(curator, s.size, at -> curator.transactionOp().setData().forPath(s.child(at), Stage.SMALL));
        events.acquire(s.size);
      });
    });
  }
}
