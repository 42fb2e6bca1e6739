package io.countersign.client.internal.http;

import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;

/**
 * Opens a file on a web server. It follows redirects itself, because Java's client would pass the
 * login on to any origin.
 *
 * @param clients chooses the client for each address on the way
 * @param silence how long a server may send nothing
 */
public record WebDownload(Function<WebAddress, WebClient> clients, Duration silence) {
  private static final int MAX_REDIRECTS = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  /** A bucket that may not be listed answers 403 for a file that it lacks. */
  private static final Set<Integer> MISSING = Set.of(403, 404, 410);

  /** A server has answered, but not with the file. */
  public static final class Refused extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean aboutLogin;
    private final boolean missing;

    private Refused(String message, boolean aboutLogin) {
      this(message, aboutLogin, false);
    }

    private Refused(String message, boolean aboutLogin, boolean missing) {
      super(message);
      this.aboutLogin = aboutLogin;
      this.missing = missing;
    }

    /** Returns true if the server has no such file. */
    public boolean isMissing() {
      return missing;
    }

    /** Returns true if the login is missing or wrong. The message then has the next step. */
    public boolean isAboutLogin() {
      return aboutLogin;
    }
  }

  /** Returns the file's bytes from an offset on. */
  public InputStream open(WebAddress file, long offset) throws IOException {
    WebAddress at = file;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      HttpResponse<InputStream> answer = get(at, offset);
      int status = answer.statusCode();
      if (status == HttpURLConnection.HTTP_OK || status == HttpURLConnection.HTTP_PARTIAL) {
        // A server that knows no ranges sends the whole file.
        return after(answer.body(), status == HttpURLConnection.HTTP_OK ? offset : 0);
      }
      answer.body().close();
      if (!REDIRECTS.contains(status)) {
        throw refusal(file, at, status);
      }
      at =
          answer
              .headers()
              .firstValue("Location")
              .flatMap(at::redirected)
              .orElseThrow(
                  () -> new Refused("it redirects from https to http, or to no address", false));
    }
    throw new Refused("it redirects more than " + MAX_REDIRECTS + " times", false);
  }

  private HttpResponse<InputStream> get(WebAddress at, long offset) throws IOException {
    HttpRequest.Builder request = at.request().timeout(silence);
    if (offset > 0) {
      request.header("Range", "bytes=" + offset + "-");
    }
    try {
      return clients.apply(at).send(request.build(), head -> new StreamedBody(silence));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the download was interrupted");
    }
  }

  private static InputStream after(InputStream body, long skipped) throws IOException {
    try {
      body.skipNBytes(skipped);
      return body;
    } catch (IOException e) {
      body.close();
      throw e;
    }
  }

  private static Refused refusal(WebAddress given, WebAddress at, int status) {
    boolean moved = !at.toString().equals(given.toString());
    String cause =
        (moved ? "it redirects to " + Printable.of(at.toString()) + ", which" : "it")
            + " answers with status "
            + status;
    boolean hasLogin = at.authorization().isPresent();
    if (status != HttpURLConnection.HTTP_UNAUTHORIZED
        && !(status == HttpURLConnection.HTTP_FORBIDDEN && hasLogin)) {
      return new Refused(cause, false, MISSING.contains(status));
    }
    String step =
        moved
            ? "a login is not passed on to another origin, so give that address with the login if you trust it"
            : "write the login as USER:PASSWORD@ before the host";
    return new Refused(
        cause + "; " + (hasLogin ? "correct the user name and password" : step), true);
  }
}
