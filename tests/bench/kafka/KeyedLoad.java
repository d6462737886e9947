import java.io.FileReader;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The keyed workload with one producer and one consumer at their default settings. It prints the figures of `sealane-bench keyed`.
 * Arguments: a properties file, the topic, records a second, the seconds of warm-up, and the seconds that count.
 */
public class KeyedLoad {
  static final byte[] VALUE = new byte[1024];
  static final long SECOND = 1_000_000_000L;

  public static void main(String[] arguments) throws Exception {
    var settings = new Properties();
    settings.load(new FileReader(arguments[0]));
    String topic = arguments[1];
    int rate = Integer.parseInt(arguments[2]), warmUp = Integer.parseInt(arguments[3]), seconds = Integer.parseInt(arguments[4]);
    long[] latencies = new long[rate * (warmUp + seconds)];
    AtomicInteger acknowledged = new AtomicInteger(), measured = new AtomicInteger();
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
        var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(producer.partitionsFor(topic).stream().map(one -> new TopicPartition(topic, one.partition())).toList());
      consumer.endOffsets(consumer.assignment()).forEach(consumer::seek);
      long start = System.nanoTime(), begin = start + warmUp * SECOND, end = begin + seconds * SECOND;
      var readBack = CompletableFuture.supplyAsync(() -> read(consumer, latencies.length, end + 60 * SECOND));
      for (int i = 0; i < latencies.length; i++) {
        int number = i;
        long due = start + i * SECOND / rate;
        while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
        producer.send(new ProducerRecord<>(topic, Integer.toString(i), VALUE), (metadata, error) -> {
          if (error != null) return;
          long now = System.nanoTime();
          latencies[number] = now - due;
          acknowledged.incrementAndGet();
          if (now >= begin && now < end) measured.incrementAndGet();
        });
      }
      producer.flush();
      long[] sorted = Arrays.stream(latencies).skip(rate * warmUp).sorted().toArray();
      System.out.printf(Locale.ROOT,
          "{\"count\": %d, \"p50_ms\": %f, \"p99_ms\": %f, \"mb_per_s\": %f, \"sent\": %d, \"acknowledged\": %d, \"read_back\": %d}%n",
          sorted.length, sorted[sorted.length / 2] / 1e6, sorted[(int) (sorted.length * 0.99)] / 1e6,
          measured.get() / 1e6 * VALUE.length / seconds, latencies.length, acknowledged.get(), readBack.get());
    }
  }

  static int read(KafkaConsumer<?, ?> consumer, int expected, long deadline) {
    int count = 0;
    while (count < expected && System.nanoTime() < deadline) count += consumer.poll(Duration.ofMillis(100)).count();
    return count;
  }
}
