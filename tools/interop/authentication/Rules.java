import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.server.auth.KerberosName;

/** For each line with a rule and principals, prints their short names, or "invalid". Tabs separate the fields. */
public final class Rules {
  public static void main(String[] args) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    KerberosName.setConfiguration();
    for (String line; (line = in.readLine()) != null; ) {
      out.println(namesOf(line.split("\t")));
    }
    out.flush();
  }

  private static String namesOf(String[] fields) {
    try {
      System.setProperty("zookeeper.security.auth_to_local", fields[0]);
      KerberosName.setConfiguration();
      StringBuilder names = new StringBuilder();
      for (int at = 1; at < fields.length; at++) {
        try {
          names.append(new KerberosName(fields[at]).getShortName());
        } catch (KerberosName.NoMatchingRule unmatched) {
          names.append(fields[at]);
        }
        names.append('\t');
      }
      return names.toString();
    } catch (Exception error) {
      return "invalid";
    }
  }
}
