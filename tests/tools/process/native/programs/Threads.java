public class Threads {
  public static void main(String[] args) throws Exception {
    Thread.sleep(60_000);
    System.out.println(java.util.UUID.randomUUID() + " " + System.nanoTime());
  }
}
