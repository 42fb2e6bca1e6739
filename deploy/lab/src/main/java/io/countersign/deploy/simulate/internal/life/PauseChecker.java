package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.SignedPause;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that nothing paused is signed in a {@link Life}, a simulated run of a ring (invariant I2).
 * A device must not use its share once it has logged a pause. Once the coordinator reports
 * "stopped", no threshold of devices may. Both hold until a quorum of people has signed the pause's
 * end.
 */
final class PauseChecker {
  private final Trace trace;

  /** The pauses that no quorum has resumed, by id. */
  private final Map<String, Binding> binding = new LinkedHashMap<>();

  private static final class Binding {
    final Pause pause;
    final Set<String> devices = new HashSet<>();
    final Set<String> resumers = new HashSet<>();

    /** The devices that have used their shares since it stopped, by the attempt's header. */
    final Map<String, Set<String>> signers = new HashMap<>();

    boolean stopped;

    Binding(Pause pause) {
      this.pause = pause;
    }

    /** A life has one requester and one key to pause, so the scopes differ only for CRLs. */
    boolean forbids(SigningRequest request) {
      return request.key().equals(Client.KEY)
          && (!request.purpose().equals("crl") || pause.scope().equals(Pause.REQUESTER));
    }
  }

  PauseChecker(Trace trace) {
    this.trace = trace;
  }

  void signed(SignedPause pause) {
    binding.put(pause.id(), new Binding(pause.pause()));
  }

  void logged(String device, String pause) {
    Binding one = binding.get(SignedPause.read(pause).id());
    if (one != null) {
      one.devices.add(device);
    }
  }

  void stopped(String id) {
    Binding one = binding.get(id);
    if (one != null && !one.stopped) {
      one.stopped = true;
      trace.say(one.pause.target(), "is stopped");
    }
  }

  /** Called when a person signs the end of a pause, whether or not anyone accepts that. */
  void resumes(String person, String id) {
    Binding one = binding.get(id);
    if (one != null && one.resumers.add(person) && one.resumers.size() >= Founding.QUORUM) {
      binding.remove(id);
    }
  }

  /** Called when a device is put back to an older copy, which may lack pauses. */
  void restored(String device) {
    binding.values().forEach(one -> one.devices.remove(device));
  }

  /** Called when a device uses its share of a key with this threshold. */
  void handedOut(String device, String header, SigningRequest request, int threshold) {
    for (Binding one : binding.values()) {
      if (!one.forbids(request)) {
        continue;
      }
      if (one.devices.contains(device)) {
        trace.broken(
            "I2",
            device,
            "signs %s after it logged that %s".formatted(request.name(), one.pause.describe()));
      } else if (one.stopped) {
        Set<String> signers = one.signers.computeIfAbsent(header, _ -> new TreeSet<>());
        if (signers.add(device) && signers.size() >= threshold) {
          trace.broken(
              "I2",
              request.name(),
              "is signed by %s although %s is stopped".formatted(signers, one.pause.target()));
        }
      }
    }
  }
}
