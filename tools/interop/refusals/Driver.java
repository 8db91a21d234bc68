import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Runs the commands of cases.py with Apache's Java client. */
public class Driver {
  public static void main(String[] arguments) throws Exception {
    Semaphore events = new Semaphore(0);
    Watcher watcher = event -> {
      if (event.getType() != Watcher.Event.EventType.None) events.release();
    };
    try (ZooKeeper zk = new ZooKeeper(arguments[0], 30_000, event -> {})) {
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ");
        String path = words[1];
        byte[] data = new byte[Integer.parseInt(words[2])];
        try {
          switch (words[0]) {
            case "create" -> zk.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            case "ephemeral" -> zk.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            case "list" -> zk.getChildren(path, false);
            case "watch" -> zk.exists(path, watcher);
            case "event" -> events.acquire();
            default -> throw new IllegalArgumentException(line);
          }
          System.out.println("0 " + zk.getSessionId());
        } catch (KeeperException error) {
          System.out.println(error.code().intValue() + " " + zk.getSessionId());
        }
      }
    }
  }
}
