import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Produces numbered records until its input ends, and then reads all of them back. For each line of input it creates a topic of that name,
 * which Kafka cannot do without ZooKeeper. Argument: the brokers.
 */
public class KafkaLoad {
  static final String TOPIC = "records";
  static final int PARTITIONS = 4;

  public static void main(String[] args) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", args[0]);
    var isOver = new AtomicBoolean();
    var acknowledged = new BitSet();
    int sent = 0;
    try (var admin = Admin.create(config);
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 2))).all().get();
      new Thread(() -> createTopics(admin, isOver)).start();
      for (; !isOver.get(); sent++) {
        int number = sent;
        producer.send(new ProducerRecord<>(TOPIC, number % PARTITIONS, null, "" + number), (where, error) -> {
          if (error == null) acknowledged.set(number);
          else error.printStackTrace();
        });
        Thread.sleep(20);
      }
    }
    int count = acknowledged.cardinality();
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      var partitions = consumer.partitionsFor(TOPIC).stream().map(one -> new TopicPartition(TOPIC, one.partition())).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      var ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one)))
        for (var record : consumer.poll(Duration.ofSeconds(1))) acknowledged.clear(Integer.parseInt(record.value()));
    }
    System.out.println(sent + " " + count + " " + acknowledged.cardinality());
  }

  static void createTopics(Admin admin, AtomicBoolean isOver) {
    try (var input = new java.io.BufferedReader(new java.io.InputStreamReader(System.in))) {
      for (String name; (name = input.readLine()) != null; ) {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 2))).all().get();
        System.out.println(name);
      }
    } catch (IOException | InterruptedException | java.util.concurrent.ExecutionException error) {
      error.printStackTrace();
    } finally {
      isOver.set(true);
    }
  }
}
