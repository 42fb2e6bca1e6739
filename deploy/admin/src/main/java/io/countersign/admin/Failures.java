package io.countersign.admin;

import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.CardException;
import io.countersign.client.ClientException;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.HeldNodes;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.EvidenceException;
import java.io.IOException;

/** The translation of lower layers' expected failures into {@link AdminException}s. */
final class Failures {
  private Failures() {}

  @FunctionalInterface
  interface Call<T> {
    T run() throws IOException, InterruptedException;
  }

  static <T> T translating(Call<T> call) throws IOException, InterruptedException {
    try {
      return call.run();
    } catch (ApiException e) {
      throw failure(e.refused() ? Reason.REFUSED : Reason.REMOTE, e);
    } catch (ClientException e) {
      throw failure(e.status() == 422 || e.status() == 403 ? Reason.REFUSED : Reason.REMOTE, e);
    } catch (EvidenceException e) {
      throw failure(Reason.INTEGRITY, e);
    } catch (CardException e) {
      throw failure(HeldNodes.isRemote(e) ? Reason.REMOTE : Reason.LOCAL, e);
    } catch (ConfigException | TlsException e) {
      throw failure(Reason.LOCAL, e);
    }
  }

  private static AdminException failure(Reason reason, RuntimeException cause) {
    AdminException failure = new AdminException(reason, String.valueOf(cause.getMessage()));
    failure.initCause(cause);
    return failure;
  }
}
