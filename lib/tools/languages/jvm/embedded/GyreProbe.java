import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.management.JMException;
import javax.management.ObjectName;

/** An agent that prints a histogram of classes whenever the file of requests has grown. */
public class GyreProbe extends Thread {
  private static final long POLL_MS = 500;

  /** In the program's own group, the thread would count for {@link Thread#activeCount}. */
  private GyreProbe() {
    super(currentThread().getThreadGroup().getParent(), "gyre-probe");
  }

  /** Packs this class, as the tool "jar" is often not in the PATH. */
  public static void main(String[] args) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", "GyreProbe");
    try (JarOutputStream jar = new JarOutputStream(new FileOutputStream(args[0]), manifest)) {
      jar.putNextEntry(new JarEntry("GyreProbe.class"));
      Files.copy(Paths.get("GyreProbe.class"), jar);
    }
  }

  public static void premain(String options) {
    Thread thread = new GyreProbe();
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void run() {
    File requests = new File(System.getenv("GYRE_PROBE"));
    // The program may replace System.err.
    OutputStream log = new FileOutputStream(FileDescriptor.err);
    try {
      for (long done = 0; ; sleep(POLL_MS)) {
        if (requests.length() <= done) {
          continue;
        }
        done = requests.length();
        log.write(("Histogram for Gyre\n" + histogram()).getBytes("UTF-8"));
      }
    } catch (Exception error) {
      error.printStackTrace();
    }
  }

  private static Object histogram() throws JMException {
    return ManagementFactory.getPlatformMBeanServer()
        .invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"),
            "gcClassHistogram",
            new Object[] {null},
            new String[] {String[].class.getName()});
  }
}
