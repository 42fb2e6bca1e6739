package io.countersign.service.internal.logon;

import io.countersign.agent.internal.PinHash;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.policy.DualControl;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The local users. Each line is {@code NAME:HASH:GROUP,GROUP}, with an Argon2id hash in the PHC
 * string format.
 */
public final class UserFile {
  public static final int PASSWORD_MIN = 12;

  private static final int MAX_BYTES = 1024 * 1024;
  private static final Pattern LINE =
      Pattern.compile(
          "([^:]+):\\$argon2id\\$v=19\\$m=(\\d{1,6}),t=(\\d{1,2}),p=(\\d)"
              + "\\$([A-Za-z0-9+/]{11,86})\\$([A-Za-z0-9+/]{43})(?::(.*))?");

  /** A user's salted hash and groups. */
  public record User(PinHash cost, Octets hash, Set<String> groups) {
    boolean hasPassword(char[] password) {
      return MessageDigest.isEqual(cost.derive(password), hash.toByteArray());
    }

    @Override
    public String toString() {
      return "User" + groups;
    }
  }

  private UserFile() {}

  /** Returns the users by name. A missing file has none. */
  public static SortedMap<String, User> read(Path file) throws IOException {
    SortedMap<String, User> users = new TreeMap<>();
    if (Files.notExists(file)) {
      return users;
    }
    byte[] content = TextFile.bytes(file, MAX_BYTES);
    if (content.length > MAX_BYTES) {
      throw new IOException(file + " is larger than 1 MiB: keep that many users in LDAP");
    }
    List<String> lines = new String(content, StandardCharsets.UTF_8).lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      try {
        if (!line.isEmpty() && !line.startsWith("#")) {
          parse(line, users);
        }
      } catch (IllegalArgumentException e) {
        throw new IOException(
            "%s, line %d: %s: correct or delete the line".formatted(file, i + 1, e.getMessage()),
            e);
      }
    }
    return users;
  }

  /**
   * Adds a user, or replaces their password and groups. Returns true if the user is new.
   *
   * @throws IllegalArgumentException if a name or the password's length is invalid
   */
  public static boolean put(Path file, String name, char[] password, Set<String> groups)
      throws IOException {
    requireNames(name, groups);
    if (password.length < PASSWORD_MIN || password.length > Authenticator.PASSWORD_MAX) {
      throw new IllegalArgumentException(
          "a password has %d to %d characters: choose another"
              .formatted(PASSWORD_MIN, Authenticator.PASSWORD_MAX));
    }
    PinHash cost = freshCost();
    User user = new User(cost, Octets.of(cost.derive(password)), Set.copyOf(groups));
    return change(file, users -> users.put(name, user) == null);
  }

  /** Removes a user. Returns false if there was none. */
  public static boolean remove(Path file, String name) throws IOException {
    return change(file, users -> users.remove(name) != null);
  }

  /** Returns a random salt with the cost that OWASP recommends: 19 MiB, two passes, one lane. */
  static PinHash freshCost() {
    byte[] salt = new byte[16];
    new SecureRandom().nextBytes(salt);
    return new PinHash(19 * 1024, 2, 1, Octets.of(salt));
  }

  private static void parse(String line, Map<String, User> users) {
    Matcher fields = LINE.matcher(line);
    if (!fields.matches()) {
      throw new IllegalArgumentException("expected NAME:$argon2id$...:GROUPS");
    }
    String listed = fields.group(7);
    Set<String> groups =
        listed == null || listed.isEmpty() ? Set.of() : Set.copyOf(List.of(listed.split(",", -1)));
    requireNames(fields.group(1), groups);
    Base64.Decoder base64 = Base64.getDecoder();
    PinHash cost =
        new PinHash(
            Integer.parseInt(fields.group(2)),
            Integer.parseInt(fields.group(3)),
            Integer.parseInt(fields.group(4)),
            Octets.of(base64.decode(fields.group(5))));
    User user = new User(cost, Octets.of(base64.decode(fields.group(6))), groups);
    if (users.put(fields.group(1), user) != null) {
      throw new IllegalArgumentException(fields.group(1) + " is listed twice");
    }
  }

  private static void requireNames(String name, Set<String> groups) {
    if (!Authenticator.isName(name) || !groups.stream().allMatch(Authenticator::isName)) {
      throw new IllegalArgumentException(
          "the name of a user or group has 1 to 64 of a-z, 0-9 and . _ @ -, and starts with a"
              + " letter or digit");
    }
  }

  private static synchronized boolean change(Path file, Predicate<Map<String, User>> edit)
      throws IOException {
    try (FileChannel lock =
        FileChannel.open(
            file.resolveSibling(file.getFileName() + ".lock"),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            FileAccess.privateFile(file))) {
      var _ = lock.lock(); // Closing the channel releases it.
      SortedMap<String, User> users = read(file);
      boolean result = edit.test(users);
      StringBuilder text = new StringBuilder();
      users.forEach((name, user) -> text.append(line(name, user)).append('\n'));
      if (text.length() > MAX_BYTES) {
        throw new IOException(file + " would exceed 1 MiB: keep that many users in LDAP");
      }
      DurableFiles.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
      return result;
    }
  }

  /** Returns a user's entry for the policy. It hides the salt, so it is no help in guessing. */
  static String entry(String name, User user) {
    String groups =
        user.groups().isEmpty() ? "" : " in " + String.join(",", new TreeSet<>(user.groups()));
    return DualControl.entry(name + groups, List.of(), line(name, user));
  }

  private static String line(String name, User user) {
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    PinHash cost = user.cost();
    return String.join(
        "$",
        name + ":",
        "argon2id",
        "v=19",
        "m=" + cost.memoryKib() + ",t=" + cost.passes() + ",p=" + cost.lanes(),
        base64.encodeToString(cost.salt().toByteArray()),
        base64.encodeToString(user.hash().toByteArray())
            + ":"
            + String.join(",", new TreeSet<>(user.groups())));
  }
}
