package io.countersign.protocol.engine.internal.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fails each call that {@code node protect} and a node's start make, before and after it takes
 * effect. No key is lost or made twice, no advice blames the PIN or the key, and the next try
 * works.
 */
class FailedCallsIT {
  /** A YubiHSM's code for a reply that was cut short. */
  private static final long DATA_LEN_RANGE = 0x21;

  @TempDir private Path home;
  private ImitatedToken token;
  private int nodes;
  private final List<String> faults = new ArrayList<>();

  private interface Attempt {
    void run(Path node) throws IOException;
  }

  @BeforeEach
  void makeAToken() throws Exception {
    token = new ImitatedToken(home.resolve("hsm"));
  }

  private Path newNode() {
    return home.resolve("node" + nodes++);
  }

  /** Makes the requests of {@code node protect}, and then that of a start. */
  private void protectAndStart(Path node) throws IOException {
    TokenChoice choice = token.choice();
    Optional<TokenKey> key = choice.find(node, "amber");
    if (key.isPresent()) {
      choice.adopt(node, key.get());
    } else {
      choice.enrol(node, "amber");
    }
    ImitatedToken.start(node);
  }

  /** Runs an attempt once for each of its calls, on a node that {@code prepare} has set up. */
  private void failEachCall(long code, Attempt prepare, Attempt attempt) throws IOException {
    Path counted = newNode();
    prepare.run(counted);
    token.behaveAs("plain");
    attempt.run(counted);
    List<Integer> calls = token.calls();
    assertThat(calls).contains(ImitatedToken.LOGIN, ImitatedToken.DECRYPT_INIT);
    for (int call = 1; call <= calls.size(); call++) {
      for (boolean after : List.of(false, true)) {
        String name =
            "call %d (function %d), after=%b: ".formatted(call, calls.get(call - 1), after);
        Path node = newNode();
        prepare.run(node);
        token.fail(call, code, after);
        TokenException failure =
            catchThrowableOfType(TokenException.class, () -> attempt.run(node));
        assertThat(token.calls()).hasSizeGreaterThanOrEqualTo(call);
        token.behaveAs("plain");
        if (failure != null) {
          if (!List.of(TokenProblem.FAILED, TokenProblem.ABSENT).contains(failure.problem())
              || failure.getMessage().matches(".*(wiped|restore|must name another).*")) {
            faults.add(name + failure.getMessage());
          }
          TokenException next = catchThrowableOfType(TokenException.class, () -> attempt.run(node));
          if (next != null) {
            faults.add(name + "the next try fails: " + next.getMessage());
          }
        }
        if (token.keys() != 1) {
          faults.add(name + token.keys() + " keys");
        }
      }
    }
    assertThat(faults).isEmpty();
  }

  private void failAFirstMove(long code) throws IOException {
    failEachCall(code, node -> token.deleteKeys(), this::protectAndStart);
  }

  private void failBesideATwin(long code, Attempt attempt) throws Exception {
    Protection first = token.choice().enrol(newNode(), "amber");
    token.addTwin();
    failEachCall(code, node -> token.choice().adopt(node, first.key()), attempt);
  }

  @Test
  void aFirstMoveOutlastsACutReply() throws IOException {
    failAFirstMove(DATA_LEN_RANGE);
  }

  @Test
  void aStartBesideATwinOutlastsACutReply() throws Exception {
    failBesideATwin(DATA_LEN_RANGE, ImitatedToken::start);
  }

  /** Bad arguments, a device error, and a removed device. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(longs = {0x7, 0x30, 0x32})
  void aFirstMoveOutlastsOtherFailures(long code) throws IOException {
    failAFirstMove(code);
  }

  @Tag("slow")
  @Test
  void aRepeatedMoveBesideATwinOutlastsACutReply() throws Exception {
    failBesideATwin(DATA_LEN_RANGE, this::protectAndStart);
  }

  @Test
  void anExportableKeyIsNeverTaken() throws Exception {
    token.soft.tool(
        "--pin " + SoftToken.PIN + " -k --key-type rsa:2048 --extractable --label open");
    TokenChoice choice = token.choice("object=open", SoftToken.PIN);
    assertThat(catchThrowableOfType(TokenException.class, () -> choice.prove("amber", true)))
        .hasMessageContaining("can be exported");
    for (int call = token.calls().size(); call > 0; call--) {
      token.fail(call, DATA_LEN_RANGE, false);
      assertThat(catchThrowableOfType(TokenException.class, () -> choice.prove("amber", true)))
          .as("call %d", call)
          .isNotNull();
    }
  }

  @Test
  void aWrongPinIsSentAgainOnlyIfItsRefusalWasLost() throws IOException {
    TokenKey key = token.choice().enrol(newNode(), "amber").key();
    token.behaveAs("plain");
    ImitatedToken.start(home.resolve("node0"));
    List<Integer> calls = token.calls();
    int login = calls.indexOf(ImitatedToken.LOGIN) + 1;
    // Only the end of the session and of the library follow a refusal.
    for (int call = 1; call <= login + 2; call++) {
      Path node = Files.createDirectory(newNode());
      token.choice().adopt(node, key);
      DurableFiles.replace(
          new TokenLogin(node, key).pinFile(), "wrong".getBytes(StandardCharsets.UTF_8));
      token.fail(call, DATA_LEN_RANGE, true);
      for (int tries = 0; tries < 4; tries++) {
        assertThat(catchThrowableOfType(TokenException.class, () -> ImitatedToken.start(node)))
            .isNotNull();
      }
      assertThat(Collections.frequency(token.calls(), ImitatedToken.LOGIN))
          .as("logins if call %d fails", call)
          .isEqualTo(call == login ? 2 : 1);
    }
  }

  @Test
  void oneFailureDoesNotRuleOutSha256() throws IOException {
    token.choice().prove("amber", true);
    token.behaveAs("plain");
    token.choice().prove("amber", false);
    List<Integer> usual = token.calls();
    token.fail(usual.indexOf(ImitatedToken.DECRYPT_INIT) + 1, DATA_LEN_RANGE, false);
    token.choice().prove("amber", false);
    assertThat(Collections.frequency(token.calls(), ImitatedToken.DECRYPT_INIT))
        .isEqualTo(Collections.frequency(usual, ImitatedToken.DECRYPT_INIT) + 1);
  }
}
