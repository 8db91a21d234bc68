// Curator's caches, groups and discovery: see ../src/breadth/rows/recipes-members.ts.
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.x.discovery.ProviderStrategy;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceType;
import org.apache.curator.x.discovery.strategies.RandomStrategy;
import org.apache.curator.x.discovery.strategies.RoundRobinStrategy;
import org.apache.curator.x.discovery.strategies.StickyStrategy;
import org.apache.zookeeper.CreateMode;

final class MemberRows {
  private static final String SERVICE = "mail";

  private MemberRows() {}

  private static CuratorCache loaded(CuratorFramework zk, String path, CuratorCache.Options... options) throws Exception {
    var cache = CuratorCache.build(zk, path, options);
    var ready = new CountDownLatch(1);
    cache.listenable().addListener(CuratorCacheListener.builder().forInitialized(ready::countDown).build());
    cache.start();
    ready.await();
    return cache;
  }

  /** A run of writes, each of which waits until the cache has it. */
  private static Stage.Run changing(CuratorCache cache, Stage.Act write) {
    var seen = new Semaphore(0);
    cache.listenable().addListener((type, before, after) -> seen.release());
    return Stage.inTurn(at -> {
      write.run(at);
      seen.acquire();
    });
  }

  private static ServiceDiscovery<Void> discovery(CuratorFramework zk, String path) throws Exception {
    var discovery = ServiceDiscoveryBuilder.builder(Void.class).client(zk).basePath(path).build();
    discovery.start();
    return discovery;
  }

  private static Stage.Row choosing(ProviderStrategy<Void> strategy) {
    return (s, zk) -> {
      var builder = s.later(discovery(zk, s.path)).serviceProviderBuilder();
      var provider = s.later(builder.serviceName(SERVICE).providerStrategy(strategy).build());
      provider.start();
      return Stage.inTurn(at -> provider.getInstance());
    };
  }

  static void addTo(Map<String, Stage.Row> rows) {
    addCaches(rows);
    addNodes(rows);
    rows.put("ServiceDiscovery.register, beside # instances", (s, zk) -> {
      var discovery = new AtomicReference<>(discovery(zk, s.path));
      s.later(() -> discovery.get().close());
      s.before = repeats -> discovery.getAndSet(discovery(zk, s.path)).close();
      return Stage.inTurn(at -> discovery.get().registerService(new ServiceInstance<>(
          SERVICE, "id-" + Stage.freshName(), "10.0.0.1", 25, null, null, 1, ServiceType.DYNAMIC, null)));
    });
    rows.put("ServiceDiscovery.query of #", (s, zk) -> {
      var discovery = s.later(discovery(zk, s.path));
      return Stage.inTurn(at -> discovery.queryForInstances(SERVICE));
    });
    rows.put("ServiceProvider.get among #, with strategies.roundRobin", choosing(new RoundRobinStrategy<>()));
    rows.put("ServiceProvider.get among #, random", choosing(new RandomStrategy<>()));
    rows.put("ServiceProvider.get among #, sticky", choosing(new StickyStrategy<>(new RandomStrategy<Void>())));
  }

  private static void addCaches(Map<String, Stage.Row> rows) {
    // CuratorCache has replaced Curator's three older caches.
    Stage.Row loading = (s, zk) -> Stage.inTurn(at -> loaded(zk, s.path).close());
    rows.put("TreeCache loads #", loading);
    rows.put("ChildrenCache loads #", loading);
    rows.put("TreeCache of #, a change",
        (s, zk) -> changing(s.later(loaded(zk, s.path)), at -> zk.setData().forPath(s.child(at % s.size), Stage.SMALL)));
    rows.put("NodeCache of # B, a change", (s, zk) -> {
      byte[] data = new byte[s.size];
      var cache = s.later(loaded(zk, s.path, CuratorCache.Options.SINGLE_NODE_CACHE));
      return changing(cache, at -> zk.setData().forPath(s.path, data));
    });
  }

  private static void addNodes(Map<String, Stage.Row> rows) {
    rows.put("PersistentNode of # B, from its start to its close", (s, zk) -> {
      byte[] data = new byte[s.size];
      return Stage.inTurn(at -> {
        try (var node = new PersistentNode(zk, CreateMode.EPHEMERAL, false, s.path + "/node", data)) {
          node.start();
          node.waitForInitialCreate(1, TimeUnit.MINUTES);
        }
      });
    });
    // GroupMember cannot be awaited, so these are its two parts.
    rows.put("GroupMember joins # others, and leaves", (s, zk) -> Stage.inTurn(at -> {
      try (var node = new PersistentNode(zk, CreateMode.EPHEMERAL, false, s.path + "/own", new byte[0])) {
        node.start();
        node.waitForInitialCreate(1, TimeUnit.MINUTES);
        loaded(zk, s.path).close();
      }
    }));
    rows.put("Group.members of #", (s, zk) -> {
      var group = s.later(new GroupMember(zk, s.path, "own"));
      group.start();
      while (group.getCurrentMembers().size() <= s.size) Thread.sleep(20);
      return Stage.inTurn(at -> group.getCurrentMembers());
    });
  }
}
