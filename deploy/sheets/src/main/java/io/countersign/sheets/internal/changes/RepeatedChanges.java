package io.countersign.sheets.internal.changes;

import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.KeyNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Says once what a change does alike to several keys. */
final class RepeatedChanges {
  private static final String ORDER = "of key ";

  /** A change without its key's name, which stands between the two parts of its text. */
  private record Form(String action, String kind, String start, String end, List<String> details) {}

  private RepeatedChanges() {}

  static List<Change> merged(List<Change> changes) {
    Map<Object, List<Change>> alike = new LinkedHashMap<>();
    for (Change change : changes) {
      Object group = form(change).map(Object.class::cast).orElseGet(Object::new);
      alike.computeIfAbsent(group, _ -> new ArrayList<>()).add(change);
    }
    List<Change> merged = new ArrayList<>();
    alike.forEach((group, all) ->
        merged.add(all.size() > 1 && group instanceof Form form ? merge(form, all) : all.get(0)));
    return merged;
  }

  private static Optional<Form> form(Change change) {
    boolean ofKey =
        change.kind().equals("resharing")
            || (change.kind().equals("key") && change.action().equals("consequence"));
    if (!ofKey || change.names().size() != 1) {
      return Optional.empty();
    }
    String[] parts = change.text().split("key " + Pattern.quote(key(change)) + "(?![\\w-])", -1);
    return parts.length == 2
        ? Optional.of(
            new Form(change.action(), change.kind(), parts[0], parts[1], change.details()))
        : Optional.empty();
  }

  private static String key(Change change) {
    String name = change.names().get(0);
    return name.startsWith(ORDER) ? name.substring(ORDER.length()) : name;
  }

  private static Change merge(Form form, List<Change> all) {
    String keys = KeyNames.of(all.stream().map(RepeatedChanges::key).toList());
    return new Change(
        form.action(),
        form.kind(),
        all.stream().map(one -> one.names().get(0)).toList(),
        form.start() + (form.action().equals("consequence") ? "each of " : "") + keys + form.end(),
        form.details());
  }
}
