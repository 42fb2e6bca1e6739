package io.countersign.service.internal.http;

import io.countersign.client.internal.link.Delivery;
import io.countersign.client.internal.link.Terminal;
import io.countersign.deploy.web.internal.DirectRoute;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.BodySource;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the encrypted packages in a folder to anybody, as a static mirror would. It takes the
 * range from an offset to the end, and answers any other with the whole file.
 *
 * @param next gets all other calls
 */
record MirrorRoute(Path folder, Executor threads, DirectRoute next) implements DirectRoute {
  private static final String PREFIX = Terminal.MIRROR + "/";
  private static final Pattern RANGE = Pattern.compile("bytes=([0-9]{1,18})-");

  private static boolean isOurs(Request request) {
    return request.isGet() && request.path().startsWith(PREFIX);
  }

  @Override
  public boolean takes(Request request) {
    return isOurs(request) || next.takes(request);
  }

  @Override
  public CompletionStage<Reply> answer(Request request) {
    return isOurs(request)
        ? CompletableFuture.supplyAsync(() -> file(request), threads)
        : next.answer(request);
  }

  private Reply file(Request request) {
    String name = request.path().substring(PREFIX.length());
    long size = Delivery.FILE.matcher(name).matches() ? folder.resolve(name).toFile().length() : 0;
    if (size == 0) {
      return notHeld();
    }
    Matcher range = RANGE.matcher(request.header("Range").orElse(""));
    boolean partial = range.matches();
    long from = partial ? Long.parseLong(range.group(1)) : 0;
    if (from >= size) {
      return new Refusal(416, "bad-range", "the file has " + size + " bytes")
          .reply()
          .with("Content-Range", "bytes */" + size);
    }
    Reply head =
        new Reply(partial ? 206 : 200, Reply.BYTES, Octets.EMPTY).with("Accept-Ranges", "bytes");
    if (partial) {
      head = head.with("Content-Range", "bytes " + from + "-" + (size - 1) + "/" + size);
    }
    try {
      InputStream in =
          Channels.newInputStream(Files.newByteChannel(folder.resolve(name)).position(from));
      return head.streaming(new Body(OptionalLong.of(size - from), BodySource.of(in, () -> {})));
    } catch (IOException removedMeanwhile) {
      return notHeld();
    }
  }

  private static Reply notHeld() {
    return Refusal.notFound("this service does not hold that package: use a mirror").reply();
  }
}
