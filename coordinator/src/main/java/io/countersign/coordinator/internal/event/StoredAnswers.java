package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The sealed unlock answers of a request, and what their devices said about them. They never enter
 * evidence or the audit log. Immutable.
 *
 * @param devices the latest answer of each agent, by device and agent
 * @param opened for an unlock request, the devices at which it has taken effect
 * @param completed true once it has at all that it names
 */
public record StoredAnswers(
    Map<String, Map<String, Entry>> devices, Set<String> opened, boolean completed) {
  static final StoredAnswers NONE = new StoredAnswers(Map.of(), Set.of(), false);

  /** The most answers of one agent and device that a request's journal takes. */
  public static final int MOST = 64;

  /** The device's verdict. {@link #VOID} is final. */
  public enum Verdict {
    PENDING,
    COUNTED,
    VOID
  }

  /**
   * An agent's latest answer.
   *
   * @param given the number of their answers so far
   */
  public record Entry(UnlockAnswer answer, Verdict verdict, int given) {}

  /** Returns a device's answers by agent. */
  public Map<String, Entry> at(String device) {
    return devices.getOrDefault(device, Map.of());
  }

  /** Returns true if an agent may give a further answer: they have none that could count. */
  public boolean takes(String device, String agent) {
    Entry entry = at(device).get(agent);
    return entry == null || (entry.verdict() == Verdict.VOID && entry.given() < MOST);
  }

  StoredAnswers with(RequestEvent.AnswerGiven e) {
    Entry before = at(e.device()).get(e.agent());
    UnlockAnswer answer = new UnlockAnswer(e.agent(), e.offer(), e.ephemeral(), e.sealed());
    Entry entry = new Entry(answer, Verdict.PENDING, before == null ? 1 : before.given() + 1);
    return with(e.device(), With.entry(at(e.device()), e.agent(), entry), opened);
  }

  /** Returns the state after a device's verdicts. */
  public StoredAnswers with(RequestEvent.AnswersChecked e) {
    Map<String, Entry> checked = new HashMap<>(at(e.device()));
    checked.replaceAll(
        (agent, entry) -> new Entry(entry.answer(), verdict(agent, entry, e), entry.given()));
    return with(e.device(), checked, e.open() ? With.member(opened, e.device()) : opened);
  }

  StoredAnswers complete() {
    return new StoredAnswers(devices, opened, true);
  }

  private static Verdict verdict(String agent, Entry entry, RequestEvent.AnswersChecked checked) {
    if (entry.verdict() == Verdict.VOID || checked.again().contains(agent)) {
      return Verdict.VOID;
    }
    return checked.counted().contains(agent) ? Verdict.COUNTED : entry.verdict();
  }

  private StoredAnswers with(String device, Map<String, Entry> entries, Set<String> open) {
    return new StoredAnswers(With.entry(devices, device, Map.copyOf(entries)), open, completed);
  }
}
