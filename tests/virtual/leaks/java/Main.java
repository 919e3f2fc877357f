import java.io.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.*;

/** A broadcast node that sends each value to each peer until it is acknowledged. Usage: Main table|fixed|patient */
public class Main {
  static final Map<Long, CompletableFuture<String>> callbacks = new ConcurrentHashMap<>();
  static final AtomicLong lastId = new AtomicLong();
  static final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  static String me;
  static Integer deadline;

  static String field(String line, String name) {
    Matcher match = Pattern.compile("\"" + name + "\":(?:\"([^\"]*)\"|(\\d+|\\[[^]]*]))").matcher(line);
    return match.find() ? Objects.requireNonNullElse(match.group(1), match.group(2)) : null;
  }

  static void send(String dest, String fields) {
    System.out.println("{\"src\":\"" + me + "\",\"dest\":\"" + dest + "\",\"body\":{" + fields + "}}");
  }

  static void deliver(String peer, String value) {
    long id = lastId.incrementAndGet();
    var reply = new CompletableFuture<String>();
    reply.thenAccept(line -> System.err.println(peer + " has " + value));
    callbacks.put(id, reply);
    send(peer, "\"type\":\"gossip\",\"message\":" + value + ",\"msg_id\":" + id);
    if (deadline != null) timer.schedule(() -> callbacks.remove(id), deadline, TimeUnit.MILLISECONDS);
    timer.schedule(() -> {
      if (!reply.isDone()) deliver(peer, value);
    }, 500, TimeUnit.MILLISECONDS);
  }

  public static void main(String[] args) throws IOException {
    deadline = Map.of("fixed", 500, "patient", 60_000).get(args[0]);
    var values = new TreeSet<String>();
    var peers = new ArrayList<String>();
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null;) {
      String type = field(line, "type"), value = field(line, "message"), answered = field(line, "in_reply_to");
      if (answered != null) {
        var reply = callbacks.remove(Long.valueOf(answered));
        if (reply != null) reply.complete(line);
        continue;
      }
      me = field(line, "dest");
      if (value != null) values.add(value);
      if (type.equals("init")) {
        for (String id : field(line, "node_ids").split("\\W+")) if (!id.isEmpty() && !id.equals(me)) peers.add(id);
      }
      if (type.equals("broadcast")) for (String peer : peers) deliver(peer, value);
      String more = type.equals("read") ? ",\"messages\":" + values : "";
      send(field(line, "src"), "\"type\":\"" + type + "_ok\",\"in_reply_to\":" + field(line, "msg_id") + more);
    }
    System.exit(0);
  }
}
