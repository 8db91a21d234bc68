// The worker of `breadth` for ZooKeeper's Java client and Curator. ../src/breadth/players.ts has its protocol.
// Each row is the counterpart of the one with its name in ../src/breadth/rows. A caller is a thread.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;

public class Breadth {
  public static void main(String[] args) throws Exception {
    Map<String, Stage.Row> rows = new HashMap<>();
    ClientRows.addTo(rows);
    LockRows.addTo(rows);
    QueueRows.addTo(rows);
    ValueRows.addTo(rows);
    MemberRows.addTo(rows);
    var input = new BufferedReader(new InputStreamReader(System.in));
    Stage stage = null;
    Stage.Run run = null;
    for (String line; (line = input.readLine()) != null; ) {
      String[] fields = line.split("\t");
      try {
        int operations = 0;
        switch (fields[0]) {
          case "prepare" -> {
            stage = new Stage(Integer.parseInt(fields[2]), fields[3], fields[4], fields[5]);
            run = rows.get(fields[1]).prepare(stage, stage.client());
          }
          case "before" -> stage.before.run(Integer.parseInt(fields[1]));
          case "run" -> operations = run.run(Integer.parseInt(fields[1]));
          default -> {
            if (stage != null) stage.close();
          }
        }
        System.out.println("done " + operations);
      } catch (Exception error) {
        System.out.println("failed " + error.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }
}
