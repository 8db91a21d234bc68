import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.StandardLockInternalsDriver;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Apache's client writes and watches, and two of Curator's take turns at a lock. Each line of output is one thing that they saw. */
public class Load {
  static int pauseMs;

  public static void main(String[] args) throws Exception {
    Path holder = Path.of(args[1]);
    int sessionMs = Integer.parseInt(args[2]);
    pauseMs = Integer.parseInt(args[3]);
    for (int n = 0; n < 2; n++) daemon(() -> lock(args[0], holder, sessionMs));
    daemon(() -> write(args[0], sessionMs));
    // The trial ends this program by closing its input.
    while (System.in.read() >= 0) {}
  }

  /**
   * Curator 5.9 returns null from a protected create that loses its connection twice, if the first try has made nothing: the look for the
   * znode ends the retries of the create, too. The second try may have made one.
   */
  static class Driver extends StandardLockInternalsDriver {
    @Override
    public String createsTheLock(CuratorFramework client, String path, byte[] data) throws Exception {
      for (;;) {
        String made = super.createsTheLock(client, path, data);
        if (made != null) return made;
        String parent = path.substring(0, path.lastIndexOf('/'));
        long session = client.getZookeeperClient().getZooKeeper().getSessionId();
        if (client.checkExists().forPath(parent) == null) continue;
        for (String name : client.getChildren().forPath(parent)) {
          Stat stat = client.checkExists().forPath(parent + "/" + name);
          if (stat != null && stat.getEphemeralOwner() == session) return parent + "/" + name;
        }
      }
    }
  }

  interface Work {
    void run() throws Exception;
  }

  static void daemon(Work work) {
    Thread thread = new Thread(() -> {
      try {
        work.run();
      } catch (Exception error) {
        System.out.println("broken " + error);
      }
    });
    thread.setDaemon(true);
    thread.start();
  }

  static void write(String servers, int sessionMs) throws Exception {
    ZooKeeper zk = new ZooKeeper(servers, sessionMs, event -> {
      if (event.getState() == Event.KeeperState.Expired) System.out.println("broken the session of Apache's client has expired");
    });
    AtomicLong armed = new AtomicLong();
    for (int round = 0; ; round++) {
      try {
        if (round == 0 || zk.exists("/load/java", false) == null) {
          zk.create("/load/java", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        if (armed.get() == 0) {
          // One watch at a time, which must last through whatever comes.
          Stat stat = zk.exists("/load/bell", event -> {
            if (event.getType() == Event.EventType.NodeDataChanged) armed.decrementAndGet();
          });
          armed.incrementAndGet();
          System.out.println("watches " + stat.getVersion());
        }
        Stat stat = new Stat();
        String path = zk.create("/load/names/java-", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, stat);
        System.out.println("made " + path + " " + stat.getCzxid());
        if (round % 50 == 0) {
          zk.create("/load/kinds/box-" + round, null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
          zk.create("/load/kinds/ttl-" + round, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 86_400_000);
        }
      } catch (KeeperException.ConnectionLossException | KeeperException.SessionMovedException | KeeperException.NodeExistsException error) {
        // Both outcomes are allowed.
      }
      Thread.sleep(2 * pauseMs);
    }
  }

  static void lock(String servers, Path holder, int sessionMs) throws Exception {
    CuratorFramework client = CuratorFrameworkFactory.builder().connectString(servers).sessionTimeoutMs(sessionMs)
        .ensembleTracker(false).retryPolicy(new RetryForever(50)).build();
    client.getConnectionStateListenable().addListener((ignored, state) -> {
      if (state == ConnectionState.LOST) System.out.println("broken a session of Curator's is lost");
    });
    client.start();
    InterProcessMutex mutex = new InterProcessMutex(client, "/load/curator", new Driver());
    for (;;) {
      mutex.acquire();
      try {
        Files.createFile(holder);
      } catch (FileAlreadyExistsException error) {
        System.out.println("broken Curator's lock has two holders");
      }
      Thread.sleep(3 * pauseMs);
      Files.deleteIfExists(holder);
      mutex.release();
      System.out.println("held");
    }
  }
}
