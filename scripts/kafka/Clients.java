import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** Kafka's own clients. Each line of input is a request in JSON, and gets one line as its answer. */
public class Clients {
  static final ObjectMapper json = new ObjectMapper();
  static final Map<JsonNode, KafkaProducer<byte[], byte[]>> producers = new HashMap<>();
  static final Set<JsonNode> inTransaction = new HashSet<>();
  static String brokers;
  static Admin admin;

  public static void main(String[] args) throws Exception {
    brokers = args[0];
    admin = Admin.create(Map.of("bootstrap.servers", brokers));
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      var answer = new HashMap<String, Object>();
      try {
        answer.put("value", answer(json.readTree(line)));
      } catch (Exception error) {
        answer.put("error", error.toString());
      }
      System.out.write(json.writeValueAsBytes(answer));
      System.out.println();
    }
    System.exit(0);
  }

  static Object answer(JsonNode request) throws Exception {
    String topic = request.path("topic").asText();
    JsonNode producer = request.path("producer");
    switch (request.get("do").asText()) {
      case "create" -> {
        var made = new NewTopic(topic, request.get("partitions").asInt(), (short) request.get("replicas").asInt());
        admin.createTopics(List.of(made.configs(texts(request.path("config"))))).all().get();
        awaitPartitions(topic, made.numPartitions());
      }
      case "delete" -> {
        // An open producer would ask for the topic's metadata, which makes the broker create it again.
        for (var each : producers.values()) each.close();
        producers.clear();
        admin.deleteTopics(List.of(topic)).all().get();
        while (admin.listTopics().names().get().contains(topic)) Thread.sleep(20);
      }
      case "grow" -> {
        int count = request.get("partitions").asInt();
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(count))).all().get();
        awaitPartitions(topic, count);
      }
      case "trim" -> {
        var partition = new TopicPartition(topic, request.get("partition").asInt());
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(request.get("before").asLong()))).all().get();
      }
      case "send" -> send(topic, producer, request.get("messages"));
      case "generate" -> generate(topic, producerOf(producer), request.get("count").asLong());
      case "commit", "abort" -> {
        if (request.get("do").asText().equals("commit")) producerOf(producer).commitTransaction();
        else producerOf(producer).abortTransaction();
        inTransaction.remove(producer);
        // The markers are written after the answer.
        var id = producer.get("transactional.id").asText();
        while (!admin.describeTransactions(List.of(id)).description(id).get().state().name().startsWith("COMPLETE")) Thread.sleep(5);
      }
      case "leaders" -> {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream().map(each -> each.leader().id()).toList();
      }
      case "read" -> {
        return read(topic);
      }
      default -> throw new IllegalArgumentException(request.toString());
    }
    return null;
  }

  static Map<String, String> texts(JsonNode object) {
    var texts = new HashMap<String, String>();
    object.fieldNames().forEachRemaining(name -> texts.put(name, object.get(name).asText()));
    return texts;
  }

  static void awaitPartitions(String topic, int count) throws Exception {
    var wanted = new HashMap<TopicPartition, OffsetSpec>();
    for (int partition = 0; partition < count; partition++) wanted.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    for (int tries = 0; ; tries++) {
      try {
        admin.listOffsets(wanted).all().get();
        return;
      } catch (Exception error) {
        if (tries == 1000) throw error;
        Thread.sleep(20);
      }
    }
  }

  static KafkaProducer<byte[], byte[]> producerOf(JsonNode settings) {
    return producers.computeIfAbsent(settings, key -> {
      var config = new HashMap<String, Object>(Map.of("bootstrap.servers", brokers, "metadata.max.age.ms", 500, "retry.backoff.ms", 10));
      config.putAll(texts(settings));
      var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
      if (settings.has("transactional.id")) producer.initTransactions();
      return producer;
    });
  }

  /** A text stands for its UTF-8, and an array for its bytes. */
  static byte[] bytes(JsonNode value) {
    if (value.isMissingNode() || value.isNull()) return null;
    if (value.isTextual()) return value.asText().getBytes(StandardCharsets.UTF_8);
    var bytes = new byte[value.size()];
    for (int at = 0; at < bytes.length; at++) bytes[at] = (byte) value.get(at).asInt();
    return bytes;
  }

  static void send(String topic, JsonNode settings, JsonNode messages) throws Exception {
    var producer = producerOf(settings);
    if (settings.has("transactional.id") && inTransaction.add(settings)) producer.beginTransaction();
    var sent = new ArrayList<Future<RecordMetadata>>();
    for (JsonNode message : messages) {
      Integer partition = message.has("partition") ? message.get("partition").asInt() : null;
      Long time = message.has("timeMs") ? message.get("timeMs").asLong() : null;
      var record = new ProducerRecord<>(topic, partition, time, bytes(message.path("key")), bytes(message.path("value")));
      for (JsonNode header : message.path("headers")) record.headers().add(header.get(0).asText(), bytes(header.get(1)));
      sent.add(producer.send(record));
    }
    producer.flush();
    for (var each : sent) each.get();
  }

  /** Sends orders of about 130 bytes. Their ids count from 0. */
  static void generate(String topic, KafkaProducer<byte[], byte[]> producer, long count) {
    var random = new Random(1);
    var statuses = List.of("new", "paid", "shipped", "returned");
    for (long id = 0; id < count; id++) {
      int customer = random.nextInt(100_000);
      String value = "{\"id\":" + id + ",\"customer\":\"customer-" + customer + "\",\"amount\":" + random.nextInt(100_000) / 100.0
          + ",\"items\":" + (1 + random.nextInt(9)) + ",\"status\":\"" + statuses.get(random.nextInt(4))
          + "\",\"created\":\"" + java.time.Instant.ofEpochMilli(1_790_000_000_000L + id * 7) + "\"}";
      producer.send(new ProducerRecord<>(topic, ("" + customer).getBytes(), value.getBytes()));
    }
    producer.flush();
  }

  /** Returns the committed messages, ordered by partition and offset. */
  static List<Map<String, Object>> read(String topic) {
    var config = Map.<String, Object>of("bootstrap.servers", brokers, "isolation.level", "read_committed", "fetch.max.wait.ms", 20);
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      var partitions = consumer.partitionsFor(topic).stream().map(each -> new TopicPartition(topic, each.partition())).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      var ends = consumer.endOffsets(partitions);
      var records = new ArrayList<ConsumerRecord<String, String>>();
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each)))
        consumer.poll(Duration.ofMillis(20)).forEach(records::add);
      records.sort(Comparator.comparingInt(ConsumerRecord::partition));
      return records.stream().map(record -> {
        Map<String, Object> message = new HashMap<>(Map.of("partition", record.partition(), "offset", record.offset(), "timeMs", record.timestamp()));
        message.put("key", record.key());
        message.put("value", record.value());
        return message;
      }).toList();
    }
  }
}
