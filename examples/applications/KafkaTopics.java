import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Keeps Kafka's controller busy, which keeps ZooKeeper busy. */
void main(String[] arguments) throws Exception {
  Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]));
  for (int round = 0; ; round++) {
    try {
      String topic = "topic-" + round;
      admin.createTopics(List.of(new NewTopic(topic, 4, (short) 2))).all().get(10, TimeUnit.SECONDS);
      Thread.sleep(500);
      if (round % 4 != 0) admin.deleteTopics(List.of(topic)).all().get(10, TimeUnit.SECONDS);
    } catch (Exception failure) {
      System.err.println("round " + round + ": " + failure);
      Thread.sleep(1000);
    }
  }
}
