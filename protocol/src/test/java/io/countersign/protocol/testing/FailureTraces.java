package io.countersign.protocol.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints each failure with its causes as it happens. Surefire prints them only together with two
 * lines for every class that passes.
 */
public final class FailureTraces implements TestExecutionListener {
  private static final Pattern FRAMEWORK =
      Pattern.compile(
          "(?m)^\\s+at (org\\.junit\\.|org\\.apache\\.maven\\.|java\\.base/"
              + "(jdk\\.internal\\.reflect|java\\.lang\\.reflect|java\\.util\\.stream)\\.).*\\R");

  /** Surefire sends System.err to a file, and the process's own stream to the console. */
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() != TestExecutionResult.Status.FAILED
        || !Boolean.getBoolean("countersign.traces")) {
      return;
    }
    StringWriter trace = new StringWriter();
    result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(new PrintWriter(trace)));
    CONSOLE.println(
        "FAILED "
            + test.getDisplayName()
            + "; its class's output is in target/surefire-reports\n"
            + FRAMEWORK.matcher(trace.toString()).replaceAll(""));
  }
}
