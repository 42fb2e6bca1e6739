package io.countersign.agent.internal.console;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.KeyStores;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.log.NodeLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The fuzz target for the calls to the console's key store. */
public final class ConsoleParts implements KeyStoreService.Host {
  private ConsoleParts() {}

  @Override
  public String record(long sequence) {
    return Scene.MEMORY.text();
  }

  @Override
  public StoreAnswer overview(String target) {
    return StoreAnswer.json(200, Map.of());
  }

  public static Map<String, Entry> of(Path directory, NodeLog log) {
    ConsoleFolder folder = new ConsoleFolder(directory);
    KeyStoreService store =
        new KeyStoreService(
            new KeyStoreService.Parts(
                KeyStores.NODE,
                People.RING,
                Scene.MEMORY.agreement(KeyStores.NODE),
                folder,
                log,
                new ConsoleHistory(),
                Scene.CLOCK,
                "https://approve.example.org",
                new ConsoleParts()));
    String invitation = folder.invite("gus", "device-1", Scene.NOW.plusSeconds(600));
    String enrolment =
        Enrolment.verified(People.CARDS.enrol("gus"))
            .served(KeyStores.NODE)
            .sign(People.CARDS.signer("gus"));
    Calls.Factor code = new Calls.Factor(Calls.Factor.TOTP, "123456");
    Calls.Factor passkey =
        new Calls.Factor(
            Calls.Factor.PASSKEY,
            "{\"id\":\"AAAA\",\"response\":{\"clientDataJSON\":\"e30\",\"authenticatorData\":\"AAAA\",\"signature\":\"AAAA\"}}");
    List<Map.Entry<String, Object>> calls =
        List.of(
            Map.entry("/invitation", new Calls.ByInvitation(invitation)),
            Map.entry("/factor-setup", new Calls.ByToken(invitation)),
            Map.entry("/records", new Calls.Records(invitation, 0)),
            Map.entry("/enrol", new Calls.Enrol(invitation, enrolment, "A".repeat(64), code)),
            Map.entry("/challenge", new Calls.ByName("gus")),
            Map.entry("/sign-in", new Calls.Attempt("gus", "", code)),
            Map.entry("/sign-in", new Calls.Attempt("gus", "AAAA", passkey)),
            Map.entry("/prove", new Calls.Proof("session", "AAAA")),
            Map.entry("/account", new Calls.BySession("session")),
            Map.entry("/overview", new Calls.Overview("session", "/v1/overview")),
            Map.entry("/change-pass-phrase", new Calls.NewPassPhrase("session", "{}", "AAAA")),
            Map.entry("/change-key-pair", new Calls.NewKeyPair("session", enrolment, "{}", "AAAA")),
            Map.entry("/add-factor", new Calls.NewFactor("session", code, true, "AAAA")),
            Map.entry("/sign-out", new Calls.BySession("session")));
    Account.Key key = new Account.Key(enrolment, Enrolment.verified(enrolment).userKey(), "{}");
    return Map.of(
        "console-call",
            Part.of(
                    Form.TYPED,
                    input ->
                        store.call(
                            Part.selected(calls, input).getKey(), Part.rest(input), "192.0.2.1"),
                    Part.numbered(calls, call -> Json.write(call.getValue())))
                .refusing(),
        "console-account",
            Part.stored(
                Account.class,
                Account::nextEnrolment,
                new Account(
                    1, "gus", "device-1", 1, true, key, List.of(key), Account.Factors.NONE)));
  }
}
