import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.QuorumX509Util;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.server.command.FourLetterCommands;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/** Prints the defaults of the ZooKeeper server on the class path, by the keys of zoo.cfg. The argument is its jar. */
public class Defaults {
  static final Map<String, String> found = new TreeMap<>();
  static final List<String> WORDS =
      List.of("conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs".split(" "));
  static final Pattern CONSTANT = Pattern.compile(
      "ldc\\w* +#\\d+ +// (?:String|int) ?(.*)|ldc2_w +#\\d+ +// (?:long|double) (.*)[ld]|[bs]ipush +(.*)|[ild]const_(.*)");
  static final Pattern LOOKUP = Pattern.compile("// Method (?:java/lang/\\w+\\.(?:getInteger|getLong|getBoolean|getProperty)|getDoubleProp):\\((.*)\\)");

  public static void main(String[] arguments) throws Exception {
    readBytecode(arguments[0]);
    readFields(new QuorumPeerConfig(),
        "tickTime", "maxClientCnxns", "minSessionTimeout", "maxSessionTimeout", "clientPortListenBacklog", "initLimit", "syncLimit",
        "quorumListenOnAllIPs", "localSessionsEnabled", "localSessionsUpgradingEnabled", "standaloneEnabled", "reconfigEnabled",
        "sslQuorum", "sslQuorumReloadCertFiles", "portUnification=shouldUsePortUnification",
        "quorum.auth.enableSasl=quorumEnableSasl", "quorum.auth.serverRequireSasl=quorumServerRequireSasl",
        "quorum.auth.learnerRequireSasl=quorumLearnerRequireSasl", "quorum.auth.kerberos.servicePrincipal=quorumServicePrincipal",
        "quorum.auth.learner.saslLoginContext=quorumLearnerLoginContext", "quorum.auth.server.saslLoginContext=quorumServerLoginContext",
        "jvm.pause.monitor=jvmPauseMonitorToRun", "jvm.pause.sleep.time.ms=jvmPauseSleepTimeMs",
        "jvm.pause.info-threshold.ms=jvmPauseInfoThresholdMs", "jvm.pause.warn-threshold.ms=jvmPauseWarnThresholdMs");
    readFields(new org.apache.zookeeper.server.ZooKeeperServer(), "largeRequestMaxBytes");
    found.put("jute.maxbuffer", "" + org.apache.jute.BinaryInputArchive.maxBuffer);
    found.put("preAllocSize", "" + org.apache.zookeeper.server.persistence.FilePadding.getPreAllocSize() / 1024);
    found.put("4lw.commands.whitelist", String.join(",", WORDS.stream().filter(FourLetterCommands::isEnabled).toList()));
    try (X509Util clients = new ClientX509Util(); X509Util servers = new QuorumX509Util()) {
      readTls("ssl.", clients);
      readTls("ssl.quorum.", servers);
    }
    found.forEach((key, value) -> System.out.println(key + "=" + value));
  }

  /** Finds each look-up of a system property whose name and default are constants. Without a default, the value is empty. */
  static void readBytecode(String jar) throws Exception {
    List<String> words = new ArrayList<>(List.of("-c", "-p", "-cp", jar));
    try (JarFile file = new JarFile(jar)) {
      file.stream().map(entry -> entry.getName()).filter(name -> name.matches("org/apache/zookeeper/(server|audit)/.*\\.class"))
          .sorted().forEach(name -> words.add(name.replace(".class", "")));
    }
    StringWriter listing = new StringWriter();
    ToolProvider.findFirst("javap").orElseThrow().run(new PrintWriter(listing), new PrintWriter(System.err), words.toArray(String[]::new));
    List<String> constants = new ArrayList<>();
    boolean isInMinutes = false;
    for (String line : listing.toString().split("\n")) {
      String instruction = line.replaceFirst("^ *\\d+: ", "");
      Matcher constant = CONSTANT.matcher(instruction);
      Matcher lookup = LOOKUP.matcher(instruction);
      if (constant.matches()) {
        for (int group = 1; group <= 4; group++)
          if (constant.group(group) != null) constants.add(group == 4 ? constant.group(4).replace('m', '-') : constant.group(group));
        continue;
      }
      // One default is written as `(int) TimeUnit.MINUTES.toMillis(1)`.
      if (instruction.contains("TimeUnit.MINUTES")) isInMinutes = true;
      if (isInMinutes && instruction.contains("toMillis") && !constants.isEmpty())
        constants.add("" + 60_000 * Long.parseLong(constants.remove(constants.size() - 1)));
      if (isInMinutes && instruction.matches(".*(TimeUnit\\.(MINUTES|toMillis).*|l2i)")) continue;
      if (lookup.find()) {
        int count = lookup.group(1).equals("Ljava/lang/String;") ? 1 : 2;
        if (constants.size() >= count) {
          String key = constants.get(constants.size() - count).replaceFirst("^zookeeper\\.", "");
          String value = count == 2 ? constants.get(constants.size() - 1) : instruction.contains("getBoolean") ? "false" : "";
          if (key.matches("[\\w.-]+")) found.merge(key, value, (first, later) -> first.isEmpty() ? later : first);
        }
      }
      constants.clear();
      isInMinutes = false;
    }
  }

  /** Each name is `KEY`, or `KEY=FIELD` where the two differ. */
  static void readFields(Object owner, String... names) throws Exception {
    for (String name : names) {
      Field field = owner.getClass().getDeclaredField(name.replaceFirst(".*=", ""));
      field.setAccessible(true);
      found.put(name.replaceFirst("=.*", ""), Objects.toString(field.get(owner), ""));
    }
  }

  static void readTls(String prefix, X509Util util) throws Exception {
    found.put(prefix + "handshakeDetectionTimeoutMillis", "" + util.getSslHandshakeTimeoutMillis());
    found.put(prefix + "clientAuth", X509Util.ClientAuth.fromPropertyValue(null).name().toLowerCase());
    for (String side : List.of("Server", "Client")) {
      Method method = X509Util.class.getDeclaredMethod("is" + side + "HostnameVerificationEnabled", ZKConfig.class);
      method.setAccessible(true);
      found.put(prefix + (side.equals("Server") ? "hostnameVerification" : "clientHostnameVerification"), "" + method.invoke(util, new ZKConfig()));
    }
  }
}
