import java.util.Properties;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;

/** Runs nodes of a SolrCloud in one JVM. Arguments: a home directory and a port for each. */
public class SolrNodes {
  public static void main(String[] args) throws Exception {
    for (int at = 0; at < args.length; at += 2) {
      var config = JettyConfig.builder().setPort(Integer.parseInt(args[at + 1])).build();
      new JettySolrRunner(args[at], new Properties(), config).start();
    }
    Thread.currentThread().join();
  }
}
