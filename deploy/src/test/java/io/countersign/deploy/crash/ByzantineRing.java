package io.countersign.deploy.crash;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs a 2-of-3 ring of real processes in which one device is the Byzantine test build. Checks that
 * every request is signed and that the coordinator blames no other device.
 *
 * <p>Arguments: the ring's directory, the number of requests, and the index of the first
 * misbehaviour.
 */
public final class ByzantineRing {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final List<String> LIARS = List.of("amber");

  private ByzantineRing() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    int first = Integer.parseInt(args[2]);
    Map<String, String> builds = Map.of(LIARS.get(0), "liar " + first);
    boolean good = true;
    try (TestRingProcesses ring =
        new TestRingProcesses(Path.of(args[0]), new Threshold(2, 3), builds)) {
      ring.awaitAll();
      int signed = 0;
      Set<String> named = new TreeSet<>();
      int requests = Integer.parseInt(args[1]);
      for (int i = 0; i < requests; i++) {
        String mode = i % 2 == 0 ? "parallel" : "serial";
        byte[] document = ("byzantine " + i).getBytes(StandardCharsets.UTF_8);
        SigningOutcome outcome = ring.sign(document, mode, WAIT);
        RequestView view = outcome.view();
        List<String> lies = lies(ring, view.id());
        signed += outcome instanceof SigningOutcome.Signed ? 1 : 0;
        Set<String> culprits = new HashSet<>();
        view.culprits().forEach(culprit -> culprits.add(culprit.device()));
        lies.stream()
            .filter(lie -> culprits.contains(lie.split(" ", -1)[0]))
            .forEach(lie -> named.add(lie.split(" ", -1)[1]));
        System.out.printf(
            "   %-8s %-9s %d attempts, lies %s, named %s%n",
            mode, view.state(), view.attempts(), lies, view.culprits());
        good &= outcome instanceof SigningOutcome.Signed && LIARS.containsAll(culprits);
      }
      System.out.printf(
          "   %d of %d requests signed; named for %d ways: %s%n",
          signed, requests, named.size(), named);
      good &= !named.isEmpty();
    }
    System.exit(good ? 0 : 1);
  }

  /** Returns the device and its misbehaviour, if the lying device took part in this request. */
  private static List<String> lies(TestRingProcesses ring, String request) throws IOException {
    List<String> lies = new ArrayList<>();
    for (String liar : LIARS) {
      Path file = ring.folder().node(liar).run().resolve("lies.txt");
      if (Files.exists(file)) {
        Files.readAllLines(file).stream()
            .filter(line -> line.startsWith(request + " "))
            .forEach(line -> lies.add(liar + line.substring(request.length())));
      }
    }
    return lies;
  }
}
