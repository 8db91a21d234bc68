package rookery.interop;

import static rookery.interop.Check.equal;
import static rookery.interop.Check.eventually;
import static rookery.interop.Nodes.bytes;
import static rookery.interop.Nodes.create;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import rookery.interop.Client.Seen;

/** Clients of an ensemble, one of whose servers is killed. */
final class Failover {
  private static final int WRITES = 2000;

  private interface Choice {
    Server of(Target target, Client client);
  }

  private Failover() {}

  static void cases(Check check) {
    check.run("failover: a session goes on when the server that holds it is killed", () -> killed(Failover::holder));
    check.run("failover: a session goes on when the leader is killed", () -> killed((target, client) -> leader(target)));
    // ZooKeeper disconnects every client at an election.
    if (!"zookeeper".equals(System.getenv("TARGET"))) {
      check.run("failover: Curator on the followers and an observer notices no election", Failover::unnoticed);
    }
  }

  private static void killed(Choice choice) throws Exception {
    try (Target target = new Target(); Client client = new Client(target.connectString())) {
      ZooKeeper zk = client.zk;
      create(zk, "/kept");
      create(zk, "/ephemeral", CreateMode.EPHEMERAL);
      long session = zk.getSessionId();
      Seen seen = new Seen();
      zk.getData("/kept", seen, null);

      Server killed = choice.of(target, client);
      killed.kill();
      eventually("a write succeeds", () -> {
        try {
          zk.setData("/kept", bytes("after"), -1);
          return true;
        } catch (KeeperException.ConnectionLossException meanwhile) {
          return false;
        }
      });
      equal(session, zk.getSessionId());
      equal(session, zk.exists("/ephemeral", false).getEphemeralOwner());
      seen.next("NodeDataChanged /kept");

      killed.start();
      killed.untilServing();
      try (Client back = new Client(killed.address())) {
        back.zk.sync("/");
        equal(bytes("after"), back.zk.getData("/kept", false, null));
        equal(session, back.zk.exists("/ephemeral", false).getEphemeralOwner());
        zk.close();
        eventually("the ephemeral is gone", () -> back.zk.exists("/ephemeral", false) == null);
      }
    }
  }

  /** Each client leads a latch, and has writes in flight. Their versions allow only one order, and no repetition. */
  private static void unnoticed() throws Exception {
    List<CuratorFramework> clients = new ArrayList<>();
    try (Target target = new Target(1)) {
      Server leader = leader(target);
      List<Server> others = target.servers.stream().filter(server -> server != leader).toList();
      equal(List.of("follower", "follower", "observer"), others.stream().map(Server::mode).toList());
      List<String> noticed = new CopyOnWriteArrayList<>();
      List<LeaderLatch> latches = new ArrayList<>();
      for (Server server : others) {
        String name = server.mode() + " " + server.port;
        CuratorFramework client = Recipes.connect(server.address());
        clients.add(client);
        client.getConnectionStateListenable().addListener((same, state) -> {
          if (state != ConnectionState.CONNECTED) {
            noticed.add(name + ": " + state);
          }
        });
        LeaderLatch latch = new LeaderLatch(client, "/latch-" + server.port);
        latches.add(latch);
        latch.addListener(new LeaderLatchListener() {
          @Override
          public void isLeader() {}

          @Override
          public void notLeader() {
            noticed.add(name + ": the latch stepped down");
          }
        });
        latch.start();
        latch.await();
        create(client.getZookeeperClient().getZooKeeper(), "/written-" + clients.indexOf(client));
      }

      CountDownLatch answered = new CountDownLatch(WRITES * clients.size());
      List<Integer> errors = new CopyOnWriteArrayList<>();
      for (int version = 0; version < WRITES; version++) {
        if (version == WRITES / 2) {
          leader.kill();
        }
        for (CuratorFramework client : clients) {
          // Not through Curator, which would retry.
          ZooKeeper zk = client.getZookeeperClient().getZooKeeper();
          zk.setData("/written-" + clients.indexOf(client), null, version, (code, path, context, stat) -> {
            if (code != 0) {
              errors.add(code);
            }
            answered.countDown();
          }, null);
        }
      }
      answered.await();
      for (LeaderLatch latch : latches) {
        eventually("the latch leads", latch::hasLeadership);
      }
      equal(List.of(), noticed);
      equal(List.of(), errors.stream().distinct().toList());
    } finally {
      clients.forEach(CuratorFramework::close);
    }
  }

  private static Server holder(Target target, Client client) {
    String session = "sid=0x" + Long.toHexString(client.zk.getSessionId());
    return target.servers.stream().filter(server -> server.word("cons").contains(session)).findFirst().orElseThrow();
  }

  private static Server leader(Target target) {
    return target.servers.stream().filter(server -> server.mode().equals("leader")).findFirst().orElseThrow();
  }
}
