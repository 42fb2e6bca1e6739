package io.countersign.service.internal.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.Materializer;
import akka.stream.javadsl.FileIO;
import io.countersign.client.internal.link.Delivery;
import io.countersign.client.internal.link.Terminal;
import io.countersign.deploy.web.internal.DirectRoute;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.Reply;
import java.net.InetAddress;
import java.nio.file.Path;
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
  private static final int CHUNK = 32 * 1024;

  private static boolean isOurs(HttpRequest request) {
    return request.method().equals(HttpMethods.GET)
        && request.getUri().getPathString().startsWith(PREFIX);
  }

  @Override
  public boolean takes(HttpRequest request) {
    return isOurs(request) || next.takes(request);
  }

  @Override
  public CompletionStage<HttpResponse> answer(
      HttpRequest request, InetAddress caller, Materializer streams) {
    if (!isOurs(request)) {
      return next.answer(request, caller, streams);
    }
    request.discardEntityBytes(streams);
    return CompletableFuture.supplyAsync(() -> file(request), threads);
  }

  private HttpResponse file(HttpRequest request) {
    String name = request.getUri().getPathString().substring(PREFIX.length());
    long size = Delivery.FILE.matcher(name).matches() ? folder.resolve(name).toFile().length() : 0;
    if (size == 0) {
      return problem(Refusal.notFound("this service does not hold that package: use a mirror"));
    }
    Matcher range = RANGE.matcher(request.getHeader("Range").map(HttpHeader::value).orElse(""));
    boolean partial = range.matches();
    long from = partial ? Long.parseLong(range.group(1)) : 0;
    if (from >= size) {
      return problem(new Refusal(416, "bad-range", "the file has " + size + " bytes"))
          .addHeader(RawHeader.create("Content-Range", "bytes */" + size));
    }
    HttpResponse whole =
        HttpResponse.create()
            .addHeader(RawHeader.create("Accept-Ranges", "bytes"))
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_OCTET_STREAM,
                    size - from,
                    FileIO.fromPath(folder.resolve(name), CHUNK, from)));
    String sent = "bytes " + from + "-" + (size - 1) + "/" + size;
    return partial
        ? whole.withStatus(206).addHeader(RawHeader.create("Content-Range", sent))
        : whole;
  }

  private static HttpResponse problem(Refusal refusal) {
    Reply reply = refusal.reply();
    return HttpResponse.create()
        .withStatus(reply.status())
        .withEntity(ContentTypes.parse(reply.type()), reply.body().toByteArray());
  }
}
