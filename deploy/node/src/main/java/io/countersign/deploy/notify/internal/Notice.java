package io.countersign.deploy.notify.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.sheets.internal.Headline;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A notification about a request, a pause or a due refresh: the body of a webhook post, and the
 * source of a mail or chat message. It never holds the document.
 *
 * @param v the format version, 1
 * @param event {@code request.waiting}, {@code request.reminder}, {@code request.refusal}, {@code
 *     request.ended}, {@code pause.started}, {@code pause.ended}, {@code device.paused}, {@code
 *     device.resumed}, {@code refresh.due} or {@code test}
 * @param request the request's id
 * @param name the document's name, which the requester chose; or that of a paused or resumed device
 * @param validUntil the end of the request's validity, in ISO 8601
 * @param people the people who can approve now; for a refusal, the other approvers and the
 *     requester
 * @param outcome how the request ended; otherwise empty
 * @param summary the request's kind and one sentence
 * @param note the requester's reason, or empty
 * @param job the repository, branch and commit of the CI job that asks, as far as its token names
 *     them
 * @param links the request's address in each person's web console
 * @param refusedBy who refused, and for whom; otherwise empty
 * @param reason their words, or why the request ended unsigned; otherwise empty
 * @param file as the requester names it; absent if the request is not made from one
 * @param batches for a release, the key of each request that the notice covers, by id; otherwise
 *     absent
 * @param pause absent unless the notice is about a pause
 */
@MayLack({"file", "batches", "pause"})
public record Notice(
    int v,
    String event,
    String ring,
    String request,
    String requester,
    String key,
    String name,
    String validUntil,
    List<String> people,
    String outcome,
    String summary,
    String note,
    Map<String, String> job,
    Map<String, String> links,
    String refusedBy,
    String reason,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NamedFile file,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, String> batches,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PauseFacts pause) {

  static final String WAITING = "request.waiting";
  static final String REMINDER = "request.reminder";
  static final String REFUSAL = "request.refusal";
  static final String ENDED = "request.ended";
  static final String REFRESH_DUE = "refresh.due";
  static final String DEVICE_PAUSED = "device.paused";
  static final String DEVICE_RESUMED = "device.resumed";
  static final String TEST = "test";

  /** The fields of a {@link PauseView} that a notice has. The time is in ISO 8601. */
  public record PauseFacts(
      String id, String scope, String person, String at, List<String> resumedBy) {}

  public Notice {
    people = List.copyOf(people);
    job = Collections.unmodifiableMap(new LinkedHashMap<>(job));
    links = Collections.unmodifiableMap(new TreeMap<>(links));
  }

  /** Returns a notice that tests the settings. It links to every console. */
  public static Notice test(String ring, NotifyConfig config) {
    List<String> people =
        config.mail().stream().flatMap(mail -> mail.to().keySet().stream()).sorted().toList();
    Map<String, String> links = new TreeMap<>();
    config.consoles().forEach((name, origin) -> links.put(name, origin + "/"));
    return new Notice(
        1,
        TEST,
        ring,
        "",
        "",
        "",
        "",
        "",
        people,
        "",
        "Test of approval notifications",
        "",
        Map.of(),
        links,
        "",
        "",
        null,
        null,
        null);
  }

  static Notice of(
      String event,
      String ring,
      SignedRequest signed,
      Headline headline,
      List<String> people,
      Map<String, String> links,
      String outcome,
      String refusedBy,
      String reason) {
    SigningRequest request = signed.request();
    return new Notice(
        1,
        event,
        ring,
        signed.id().hex(),
        request.requester(),
        request.key(),
        request.name(),
        Instant.ofEpochSecond(request.notAfter()).toString(),
        people,
        outcome,
        headline.text(),
        request.note(),
        JobFacts.facts(signed),
        links,
        refusedBy,
        reason,
        NamedFile.of(request).orElse(null),
        null,
        null);
  }

  /**
   * Returns the notice of a pause or its end, for the administrators and the people of its keys.
   */
  static Notice ofPause(Ring ring, PauseView view) {
    boolean ofKey = view.scope().equals(Pause.KEY);
    Instant issued = Instant.ofEpochSecond(view.issued());
    List<String> people =
        ring.keys().stream()
            .map(Ring.KeySet::name)
            .filter(key -> !ofKey || key.equals(view.name()) || key.equals(RingRecord.SWA))
            // The person chooses a pause's time, so it must not decide who is told.
            .flatMap(key -> new Resumers(ring, key, Instant.EPOCH).people().stream())
            .distinct()
            .sorted()
            .toList();
    boolean started = PauseFindings.isInForce(view);
    String act =
        started
            ? view.person() + " paused "
            : String.join(", ", view.resumedBy()) + " ended a pause of ";
    return new Notice(
        1,
        started ? "pause.started" : "pause.ended",
        ring.name(),
        "",
        view.scope().equals(Pause.REQUESTER) ? view.name() : "",
        ofKey ? view.name() : "",
        "",
        "",
        people,
        "",
        act + PauseFindings.subject(view),
        "",
        Map.of(),
        Map.of(),
        "",
        view.reason(),
        null,
        null,
        new PauseFacts(
            view.id(), view.scope(), view.person(), issued.toString(), view.resumedBy()));
  }

  /** Returns the reminder of a refresh, for the administrators. */
  static Notice ofRefresh(Ring ring, DueRefresh due) {
    return forAdministrators(ring, REFRESH_DUE, "", "A refresh is due for " + due.text());
  }

  /** Returns the notice of a site's own pause or its end, for the administrators. */
  static Notice ofDevicePause(Ring ring, String device, boolean paused) {
    return forAdministrators(
        ring,
        paused ? DEVICE_PAUSED : DEVICE_RESUMED,
        device,
        "Device %s is %s at its site".formatted(device, paused ? "paused" : "no longer paused"));
  }

  private static Notice forAdministrators(Ring ring, String event, String name, String summary) {
    List<String> people =
        new Resumers(ring, RingRecord.SWA, Instant.EPOCH).people().stream().sorted().toList();
    return new Notice(
        1,
        event,
        ring.name(),
        "",
        "",
        "",
        name,
        "",
        people,
        "",
        summary,
        "",
        Map.of(),
        Map.of(),
        "",
        "",
        null,
        null,
        null);
  }

  /** Returns this notice of one batch, widened to others of its release. */
  Notice ofRelease(
      String title, List<String> all, Map<String, String> pages, Map<String, String> keysById) {
    return new Notice(
        v,
        event,
        ring,
        request,
        requester,
        key,
        name,
        validUntil,
        all,
        outcome,
        title,
        note,
        job,
        pages,
        refusedBy,
        reason,
        file,
        keysById,
        null);
  }
}
