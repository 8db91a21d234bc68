import java.io.*;
import java.security.KeyStore;
import java.security.cert.*;
import java.util.*;
import javax.net.ssl.*;

/**
 * Prints Java's verdict on each line of the standard input, with a trust manager that is set up as ZooKeeper's is.
 * A line has four fields: the side, the trust store, the chain, and the revocation lists. Each is a list of DER in base64, or "-".
 */
public class Verdicts {
  public static void main(String[] args) throws Exception {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      try {
        check(factory, line.split(" "));
        System.out.println("accepted");
      } catch (CertificateException e) {
        String reason = String.valueOf(e.getMessage()).replaceAll("PKIX path \\w+ failed: \\S+|\n", "");
        System.out.println("refused:" + reason.substring(0, Math.min(100, reason.length())));
      } catch (RuntimeException | StackOverflowError e) {
        // It has bugs where it merges the name constraints of several authorities, and where it searches for the signer of a list.
        System.out.println("crashed");
      }
    }
  }

  static void check(CertificateFactory factory, String[] fields) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (InputStream one : decode(fields[1])) store.setCertificateEntry("c" + store.size(), factory.generateCertificate(one));
    List<X509Certificate> shown = new ArrayList<>();
    for (InputStream one : decode(fields[2])) shown.add((X509Certificate) factory.generateCertificate(one));
    List<CRL> lists = new ArrayList<>();
    for (InputStream one : decode(fields[3])) lists.add(factory.generateCRL(one));

    PKIXBuilderParameters parameters = new PKIXBuilderParameters(store, new X509CertSelector());
    parameters.setRevocationEnabled(!lists.isEmpty());
    parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(lists)));
    TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(new CertPathTrustManagerParameters(parameters));
    X509TrustManager manager = (X509TrustManager) managers.getTrustManagers()[0];
    X509Certificate[] chain = shown.toArray(new X509Certificate[0]);
    // "UNKNOWN" is the key exchange of TLS 1.3.
    if (fields[0].equals("server")) manager.checkServerTrusted(chain, "UNKNOWN");
    else manager.checkClientTrusted(chain, "UNKNOWN");
  }

  static List<InputStream> decode(String field) {
    List<InputStream> all = new ArrayList<>();
    if (field.equals("-")) return all;
    for (String one : field.split(",")) all.add(new ByteArrayInputStream(Base64.getDecoder().decode(one)));
    return all;
  }
}
