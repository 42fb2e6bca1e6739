package io.countersign.service.internal.http;

import io.countersign.client.internal.link.Terminal;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.internal.link.ReplayCache;
import io.countersign.protocol.internal.link.SuiteServer;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.link.Catalogue;
import io.countersign.service.internal.link.Deliveries;
import io.countersign.service.internal.link.LinkKeys;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.policy.Product;
import io.countersign.service.internal.storage.Storage;
import io.countersign.web.internal.Reply;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;

/** The terminals' route. Its only state is the replay cache, which outlasts a sealing. */
record LinkRoute(LifeCycle service, Audit audit, Metrics metrics, Clock clock, ReplayCache seen) {
  private static final String OP = "link";
  private static final int REMEMBERED = 60_000;

  static WebRoute of(LifeCycle service, Audit audit, Metrics metrics, Clock clock) {
    LinkRoute route = new LinkRoute(service, audit, metrics, clock, new ReplayCache(REMEMBERED));
    return WebRoute.post(Terminal.EXCHANGE, SuiteServer.MAX_MESSAGE, route::counted);
  }

  private Reply counted(WebRoute.Call call) throws InterruptedException {
    long started = System.nanoTime();
    String outcome = Audit.OK;
    try {
      return Reply.ok(Reply.BYTES, answer(call, call.body().read()));
    } catch (RuntimeException e) {
      Refusal refusal = Answers.refusal(e);
      outcome = refusal.code();
      audit.stranger(call.caller(), OP, outcome);
      throw refusal;
    } finally {
      metrics.count(OP, outcome, System.nanoTime() - started);
    }
  }

  private byte[] answer(WebRoute.Call call, byte[] message) {
    String[] path = call.rest().split("/", -1);
    if (path.length != 2) {
      throw Refusal.notFound("the path must be " + Terminal.EXCHANGE + "PRODUCT/SUITE");
    }
    try (LifeCycle.Admission admission = service.admit()) {
      Product product = service.policy().product(path[0]);
      Storage rows = admission.unsealed().keys().rows(Catalogue.OWNER);
      LinkKeys.dropRetired(rows, service.ring().services());
      Catalogue catalogue =
          new Catalogue(rows, product, Catalogue.issuer(service.ring(), product), clock.instant());
      byte[] reply =
          new Deliveries(
                  catalogue,
                  LinkKeys.named(rows, call.query("keys").orElse("")),
                  facts -> delivered(call, facts))
              .answer(path[1], message, seen);
      admission.confirm();
      return reply;
    }
  }

  /** All terminals are one caller, so that a large fleet does not fill the table of usage. */
  private void delivered(WebRoute.Call call, Map<String, Object> facts) {
    Map<String, Object> details = new HashMap<>(facts);
    details.put("address", call.caller().getHostAddress());
    Audit.await(audit.call("terminal", OP, Audit.OK, 0, details));
  }
}
