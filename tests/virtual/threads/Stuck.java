import java.util.Scanner;
import java.util.concurrent.locks.ReentrantLock;

/** An echo node that keeps its lock after the first request, and waits for it inside a monitor. */
public class Stuck {
  static final ReentrantLock lock = new ReentrantLock();

  static synchronized void handle(String line) {
    if (line.contains("\"echo\"")) lock.lock();
    System.out.println(line
        .replaceFirst("\"src\"", "\"to\"").replaceFirst("\"dest\"", "\"src\"").replaceFirst("\"to\"", "\"dest\"")
        .replaceFirst("(\"type\":\"\\w+)", "$1_ok").replace("msg_id", "in_reply_to"));
  }

  public static void main(String[] args) {
    for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
      String line = input.nextLine();
      new Thread(() -> handle(line)).start();
    }
  }
}
