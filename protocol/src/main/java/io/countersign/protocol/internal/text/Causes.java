package io.countersign.protocol.internal.text;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Says in words why something failed. Java often puts that into the exception's class, and leaves
 * the message null, a bare path or a bare host name.
 */
public final class Causes {
  /** Causes may form a cycle. */
  private static final int MAX_DEPTH = 8;

  /** The JDK's certificate parser copies such a prefix into its message, and drops the cause. */
  private static final Pattern CLASS_PREFIX =
      Pattern.compile("\\bjava\\.(?:io\\.IO|security\\.[\\w.]{1,60})Exception: ");

  private static final Pattern NOT_A_NUMBER = Pattern.compile("^For input string: (\".*\").*");

  private Causes() {}

  /**
   * Returns the failure's message, completed where it does not state the cause, and without {@link
   * AddressSecrets}. It is not otherwise sanitized: see {@link Printable#cause}.
   */
  public static String of(Throwable failure) {
    return AddressSecrets.hide(CLASS_PREFIX.matcher(describe(failure, MAX_DEPTH)).replaceAll(""));
  }

  private static String describe(Throwable failure, int depth) {
    String message = Objects.requireNonNullElse(failure.getMessage(), "");
    Throwable cause = depth == 0 ? null : failure.getCause();
    if (failure instanceof FileSystemException file && file.getReason() == null) {
      return (message.isEmpty() ? "" : message + ": ") + kind(failure);
    }
    if (failure instanceof UnknownHostException && message.matches("\\S+")) {
      return message + ": " + kind(failure);
    }
    if (failure instanceof CharacterCodingException) {
      return kind(failure);
    }
    if (failure instanceof NumberFormatException && !message.isBlank()) {
      return NOT_A_NUMBER.matcher(message).replaceFirst("$1 is not a number, or is too large");
    }
    if (message.isBlank()) {
      // The HTTP client reports a refused connection as a closed channel inside this exception.
      boolean refused =
          failure instanceof ConnectException && !(cause instanceof UnresolvedAddressException);
      return cause == null || refused ? kind(failure) : describe(cause, depth - 1);
    }
    if (cause != null) {
      for (String quoted : new String[] {cause.toString(), String.valueOf(cause.getMessage())}) {
        if (message.equals(quoted) || message.endsWith(": " + quoted)) {
          return message.substring(0, message.length() - quoted.length())
              + describe(cause, depth - 1);
        }
      }
    }
    return message;
  }

  /** Returns what the failure's class means. */
  private static String kind(Throwable failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "it exists already";
    }
    if (failure instanceof NotDirectoryException) {
      return "not a directory";
    }
    if (failure instanceof DirectoryNotEmptyException) {
      return "the directory is not empty";
    }
    if (failure instanceof UnknownHostException || failure instanceof UnresolvedAddressException) {
      return "unknown host";
    }
    if (failure instanceof ConnectException) {
      return "no connection";
    }
    if (failure instanceof ClosedChannelException) {
      return "the file or connection was closed";
    }
    if (failure instanceof EOFException) {
      return "the data ends early";
    }
    if (failure instanceof CharacterCodingException) {
      return "the text is not valid UTF-8";
    }
    if (failure instanceof TimeoutException) {
      return "timed out";
    }
    String name = failure.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
    return (name.replaceAll("(?<=[a-z])(?=[A-Z])", " ") + " error")
        .strip()
        .toLowerCase(Locale.ROOT);
  }
}
