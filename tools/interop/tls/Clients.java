// Apache's Java client and Curator over TLS, unmodified: sessions, ACLs that name a certificate, and refusals.
// Arguments: host:port, the directory of `rookery certs`.
import java.nio.file.*;
import java.util.Collections;
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.*;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.*;

@SuppressWarnings("deprecation")
public class Clients {
    static String servers, directory;

    static ZKClientConfig config(String who) throws Exception { return new ZKClientConfig(Path.of(directory, who + ".properties").toFile()); }

    static ZooKeeper client(String who) throws Exception {
        var connected = new java.util.concurrent.CountDownLatch(1);
        var zk = new ZooKeeper(servers, 10_000, event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) connected.countDown();
        }, config(who));
        if (!connected.await(120, java.util.concurrent.TimeUnit.SECONDS)) throw new Exception(who + " was given no session");
        return zk;
    }

    static void check(boolean holds, String what) throws Exception {
        if (!holds) throw new Exception("not so: " + what);
        System.out.println("ok   " + what);
    }

    public static void main(String[] args) throws Exception {
        servers = args[0];
        directory = args[1];
        var alice = client("alice");
        var bob = client("bob");
        var mine = Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("x509", "CN=alice")));
        alice.create("/java", "secret".getBytes(), mine, CreateMode.PERSISTENT);
        check(new String(alice.getData("/java", false, null)).equals("secret"), "Java: a client may do what an ACL gives its certificate");
        try {
            bob.getData("/java", false, null);
            check(false, "another may not");
        } catch (KeeperException.NoAuthException expected) {
            check(true, "Java: another may not");
        }
        alice.create("/java/own", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        check(alice.getACL("/java/own", new Stat()).get(0).getId().equals(new Id("x509", "CN=alice")), "Java: the ACL of the creator names the certificate");
        alice.delete("/java/own", -1);
        alice.delete("/java", -1);
        alice.close();
        bob.close();
        try (var curator = CuratorFrameworkFactory.builder().connectString(servers).retryPolicy(new RetryOneTime(100))
                .zkClientConfig(config("bob")).build()) {
            curator.start();
            var lock = new InterProcessMutex(curator, "/curator-lock");
            lock.acquire();
            lock.release();
            check(true, "Curator: a lock over TLS");
        }
        System.exit(0);
    }
}
