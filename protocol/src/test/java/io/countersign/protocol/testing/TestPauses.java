package io.countersign.protocol.testing;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import java.time.Instant;
import java.util.List;

/**
 * Signs pauses and their ends with the cards of {@link TestPeople}, whether or not the ring allows
 * them.
 */
public final class TestPauses {
  private final TestPeople people;
  private final Ring ring;
  private final Instant now;
  private int made;

  public TestPauses(TestPeople people, Ring ring, Instant now) {
    this.people = people;
    this.ring = ring;
    this.now = now;
  }

  /** Returns a new pause of the main key, by one of its people. */
  public SignedPause ofKey(String person) {
    return of(person, false, Pause.KEY, TestRing.MAIN);
  }

  public SignedPause of(String person, boolean administrator, String scope, String name) {
    Pause pause =
        new Pause(
            Pause.VERSION,
            ring.genesis().hex(),
            person,
            administrator,
            scope,
            name,
            "CI was stolen",
            now.getEpochSecond(),
            "%032x".formatted(made++));
    return SignedPause.read(pause.sign(serial(person), people.signer(person)));
  }

  /** Returns a pause that names the same card, without its signature. */
  public static SignedPause forged(SignedPause real) {
    return SignedPause.read(real.pause().sign(real.jws().keyId(), bytes -> new byte[256]));
  }

  public String resume(String person, SignedPause pause) {
    return resume(person, pause, List.of(), List.of());
  }

  public String resume(String person, SignedPause pause, List<String> end, List<String> keep) {
    return Resume.of(ring, person, List.of(pause.id()), end, keep, now)
        .sign(serial(person), people.signer(person));
  }

  public static String receipt(TestRing made, String device, String pause, boolean ended) {
    IdentitySigner signer = made.identity(device);
    return new PauseReceipt(PauseReceipt.VERSION, made.ring().genesis().hex(), device, pause, ended)
        .sign(signer.publicKey().serial(), signer::sign);
  }

  private String serial(String person) {
    return ring.agent(person).orElseThrow().serial();
  }
}
