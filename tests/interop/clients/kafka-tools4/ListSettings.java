import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;

/** Prints Kafka's own definitions of settings: resource, name and default, separated by tabs. */
public class ListSettings {
    static void print(String resource, java.util.Map<String, ConfigDef.ConfigKey> keys) {
        for (ConfigDef.ConfigKey key : new TreeMap<>(keys).values()) {
            if (key.internalConfig) continue;
            String value = key.hasDefault() && key.defaultValue != null ? ConfigDef.convertToString(key.defaultValue, key.type) : "";
            System.out.println(String.join("\t", resource, key.name, value));
        }
    }

    public static void main(String[] arguments) {
        print("topic", org.apache.kafka.storage.internals.log.LogConfig.configKeys());
        print("group", org.apache.kafka.coordinator.group.GroupConfig.CONFIG_DEF.configKeys());
        print("broker", org.apache.kafka.server.config.AbstractKafkaConfig.CONFIG_DEF.configKeys());
    }
}
