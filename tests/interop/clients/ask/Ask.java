import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Any request of the protocol, as JSON: a line {"api": "Heartbeat", "version": 4, "body": {...}} on standard input is
 * sent to HOST:PORT, and the answer is a line on standard output, its error codes as names. Fields that are left out
 * have their defaults. What is no answer is {"end": "closed"} or {"end": "silent"}.
 */
public class Ask {
    private static final int SILENT_MS = 20_000;
    // Of a batch, in bytes from its beginning.
    private static final int CHECKSUM_AT = 17;
    private static final int CHECKED_FROM = 21;
    private static final int BASE_TIME_AT = 27;
    private static final int LARGEST_TIME_AT = 35;
    private static final ObjectMapper JSON = new ObjectMapper().registerModule(new SimpleModule()
        .addDeserializer(Uuid.class, new UuidReader())
        .addDeserializer(BaseRecords.class, new RecordsReader()));

    private final String host;
    private final int port;
    private Socket socket;

    Ask(String address) {
        host = address.substring(0, address.lastIndexOf(':'));
        port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    public static void main(String[] arguments) throws Exception {
        Ask broker = new Ask(arguments[0]);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            System.out.println(broker.ask(JSON.readTree(line)));
        }
    }

    private JsonNode ask(JsonNode question) throws Exception {
        String api = question.get("api").textValue();
        short version = question.get("version").shortValue();
        Class<?> type = Class.forName("org.apache.kafka.common.message." + api + "RequestData");
        ApiMessage request = (ApiMessage) JSON.treeToValue(question.get("body"), type);
        ApiKeys key = ApiKeys.forId(request.apiKey());
        ByteBuffer answer;
        try {
            answer = exchange(key, version, request);
        } catch (java.net.SocketTimeoutException silent) {
            return end("silent");
        } catch (IOException closed) {
            return end("closed");
        }
        ByteBufferAccessor bytes = new ByteBufferAccessor(answer);
        new ResponseHeaderData(bytes, key.responseHeaderVersion(version));
        Class<?> data = Class.forName("org.apache.kafka.common.message." + api + "ResponseData");
        ApiMessage response = (ApiMessage) data.getConstructor().newInstance();
        response.read(bytes, version);
        JsonNode json = (JsonNode) Class.forName(data.getName() + "JsonConverter")
            .getMethod("write", data, short.class).invoke(null, response, version);
        nameErrors(json);
        return json;
    }

    private ByteBuffer exchange(ApiKeys key, short version, ApiMessage request) throws IOException {
        short headerVersion = key.requestHeaderVersion(version);
        ByteBuffer header = MessageUtil.toByteBufferAccessor(new RequestHeaderData()
            .setRequestApiKey(key.id).setRequestApiVersion(version).setClientId("ask"), headerVersion).buffer();
        ByteBuffer body = MessageUtil.toByteBufferAccessor(request, version).buffer();
        ByteBuffer frame = ByteBuffer.allocate(4 + header.remaining() + body.remaining());
        frame.putInt(frame.capacity() - 4).put(header).put(body);
        if (socket == null) {
            socket = new Socket(host, port);
            socket.setSoTimeout(SILENT_MS);
        }
        socket.getOutputStream().write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    private JsonNode end(String how) throws IOException {
        socket.close();
        socket = null;
        return JSON.createObjectNode().put("end", how);
    }

    private static void nameErrors(JsonNode node) {
        for (String field : List.of("errorCode", "partitionErrorCode", "acknowledgeErrorCode")) {
            if (node instanceof ObjectNode object && object.has(field)) {
                object.put(field, Errors.forCode(object.get(field).shortValue()).name());
            }
        }
        node.forEach(Ask::nameErrors);
    }

    private static class UuidReader extends JsonDeserializer<Uuid> {
        @Override
        public Uuid deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return Uuid.fromString(parser.getText());
        }
    }

    /**
     * {"values": ["a"], "keys": ["k"], "time": -1000, "producerId": 1, "epoch": 0, "sequence": 0, "transactional": false},
     * or bytes in base64.
     */
    private static class RecordsReader extends JsonDeserializer<BaseRecords> {
        @Override
        public BaseRecords deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            JsonNode batch = parser.readValueAsTree();
            if (batch.isTextual()) return MemoryRecords.readableRecords(ByteBuffer.wrap(batch.binaryValue()));
            List<SimpleRecord> records = new ArrayList<>();
            for (JsonNode value : batch.get("values")) {
                String key = batch.path("keys").path(records.size()).textValue();
                records.add(new SimpleRecord(key == null ? null : key.getBytes(), value.textValue().getBytes()));
            }
            MemoryRecords made = batchOf(batch, records.toArray(SimpleRecord[]::new));
            if (batch.has("time")) setTime(made.buffer(), batch.get("time").longValue());
            return made;
        }

        private static MemoryRecords batchOf(JsonNode batch, SimpleRecord[] all) {
            if (!batch.has("producerId")) return MemoryRecords.withRecords(Compression.NONE, all);
            long id = batch.get("producerId").longValue();
            short epoch = batch.get("epoch").shortValue();
            int sequence = batch.get("sequence").intValue();
            return batch.path("transactional").booleanValue()
                ? MemoryRecords.withTransactionalRecords(Compression.NONE, id, epoch, sequence, all)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, id, epoch, sequence, all);
        }

        /** Kafka's own classes write no time before 1970; other clients do. */
        private static void setTime(ByteBuffer batch, long time) {
            batch.putLong(BASE_TIME_AT, time).putLong(LARGEST_TIME_AT, time);
            CRC32C checksum = new CRC32C();
            checksum.update(batch.duplicate().position(CHECKED_FROM));
            batch.putInt(CHECKSUM_AT, (int) checksum.getValue());
        }
    }
}
