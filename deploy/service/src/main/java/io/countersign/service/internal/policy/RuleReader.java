package io.countersign.service.internal.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads one entry of {@code rules}, which yields a rule for each of its operations and types. */
final class RuleReader {
  /** Stands for a name with an error, so that reading continues. */
  private static final String INVALID = "invalid";

  private final Block entry;
  private final Definitions defined;
  private final String from;
  private final String to;

  RuleReader(Block entry, Definitions defined) {
    this.entry = entry;
    this.defined = defined;
    entry.require("from", "to");
    this.from = entry.name("from").orElse(INVALID);
    this.to = entry.name("to").orElse(INVALID);
  }

  List<Rule> read() {
    Callers who = defined.callers(entry, "who", entry.oneOrMore("who"));
    List<DataType> types =
        entry.oneOrMore("type").stream()
            .flatMap(name -> defined.type(entry, name).stream())
            .toList();
    List<Operation> ops =
        entry.oneOrMore("op").stream()
            .flatMap(word -> entry.constant("op", word, Operation.values()).stream())
            .toList();
    List<Rule> rules = new ArrayList<>();
    for (Operation op : ops) {
      Optional<Protection> incoming = op.consumes() ? side(op, true) : Optional.empty();
      Optional<Protection> outgoing = op.produces() ? side(op, false) : Optional.empty();
      boolean requiresContext = op.encrypts() && entry.flag("require-context", false);
      for (DataType type : types) {
        if ((op == Operation.RANDOM || op == Operation.DATA_KEY)
            && type.form() != DataType.Form.BYTES) {
          entry.problem("type", op + " yields bytes, but " + type.name() + " has another form");
        }
        rules.add(
            new Rule(
                who,
                new Sentence(op, from, to, type.name()),
                new Decision(entry.line(), type, incoming, outgoing, requiresContext)));
      }
    }
    if (!ops.isEmpty()) {
      entry.close(); // The operation decides which settings are known.
    }
    return rules;
  }

  private Optional<Protection> side(Operation op, boolean incoming) {
    if (op != Operation.TRANSLATE) {
      return protection(entry, op, from, to, incoming);
    }
    String key = incoming ? "incoming" : "outgoing";
    entry.require("via", key);
    String via = entry.name("via").orElse(INVALID);
    if (!entry.has(key)) {
      return Optional.empty();
    }
    Block side = entry.block(key);
    Optional<Protection> protection =
        protection(side, op, incoming ? from : via, incoming ? via : to, incoming);
    side.close();
    return protection;
  }

  private Optional<Protection> protection(
      Block block, Operation op, String origin, String target, boolean incoming) {
    boolean managed = block.flag("managed", true);
    if (block.has("ring-key")) {
      return ringKey(block, op, managed);
    }
    block.require("label");
    List<String> former = incoming ? block.texts("former-labels") : List.of();
    if (!managed && !former.isEmpty()) {
      block.problem("former-labels", "unmanaged data names no label: remove former-labels");
    }
    List<Label> labels =
        Stream.concat(
                block.text("label").stream().map(name -> defined.label(block, "label", name)),
                former.stream().map(name -> defined.label(block, "former-labels", name)))
            .flatMap(Optional::stream)
            .distinct()
            .toList();
    for (Label label : labels) {
      if (!op.kind().equals(Optional.of(label.mechanism().kind()))) {
        block.problem(
            "label",
            "label %s is for %s (%s), so it cannot %s: name another label"
                .formatted(label.name(), label.mechanism().kind(), label.mechanism(), op));
      }
    }
    return labels.stream()
        .findFirst()
        .map(one ->
            new Protection(origin, target, one.name(), false, one.mechanism(), managed, labels));
  }

  private Optional<Protection> ringKey(Block block, Operation op, boolean managed) {
    if (op != Operation.SIGN && op != Operation.VERIFY) {
      block.problem("ring-key", "a ring key can only sign and verify: name a label to " + op);
    }
    if (block.has("label")) {
      block.problem("label", "give either label or ring-key");
    }
    Mechanism mechanism =
        block
            .text("mechanism")
            .flatMap(word -> Definitions.mechanism(block, "mechanism", word))
            .orElse(Mechanism.RS256);
    if (!mechanism.isRsa()) {
      block.problem("mechanism", "the ring's keys are RSA keys: use RS256 or PS256");
    }
    return block
        .name("ring-key")
        .map(key -> new Protection(from, to, key, true, mechanism, managed, List.of()));
  }
}
