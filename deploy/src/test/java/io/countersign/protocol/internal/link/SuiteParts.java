package io.countersign.protocol.internal.link;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fuzz targets for the link suites' messages, in both directions. */
public final class SuiteParts {
  public static final Instant NOW = Fleet.NOW;
  public static final String PRODUCT = Fleet.PRODUCT;
  public static final KeyPair MAKER_KEY = Fleet.MAKER_KEY;
  public static final X509Certificate MAKER = Fleet.MAKER;

  /** A message, with its suite and the terminal's step that sent it or waits for it. */
  private record Exchange(Suite suite, Step.Send step, Octets reply) {}

  private SuiteParts() {}

  public static X509Certificate terminal(PublicKey key) {
    return Fleet.certificate("CN=Router,SERIALNUMBER=A-1", key, false);
  }

  public static Map<String, Entry> parts() {
    Fleet fleet = new Fleet();
    SuiteServer server = fleet.server(Fleet.SERVICE);
    List<Exchange> all = new ArrayList<>();
    for (Suite suite : Suite.values()) {
      Step step = fleet.terminal(Fleet.SERVICE, Fleet.ALICE).start(suite, PRODUCT, NOW);
      while (step instanceof Step.Send send) {
        byte[] reply = fleet.answer(server, suite, send.message(), NOW);
        all.add(new Exchange(suite, send, Octets.of(reply)));
        step = send.receive(reply, NOW);
      }
    }
    return Map.of(
        "suite-request",
        Part.of(
                Form.OCTETS,
                input ->
                    new Fleet()
                        .answer(
                            fleet.server(Fleet.SERVICE),
                            Part.selected(all, input).suite(),
                            Part.rest(input),
                            NOW),
                Part.numbered(all, one -> one.step().message()))
            .refusing(LinkException.class),
        "suite-reply",
        Part.of(
                Form.OCTETS,
                input -> Part.selected(all, input).step().receive(Part.rest(input), NOW),
                Part.numbered(all, one -> one.reply().toByteArray()))
            .refusing(LinkException.class));
  }
}
