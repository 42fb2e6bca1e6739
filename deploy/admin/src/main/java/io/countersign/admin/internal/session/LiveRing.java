package io.countersign.admin.internal.session;

import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.internal.CoordinatorState;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.DeviceToken;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The questions that a long-running command asks the ring again and again. */
public interface LiveRing extends AutoCloseable {
  /** Returns the ring at the last record that was fetched. */
  Ring ring();

  StatusView status() throws InterruptedException;

  List<DeviceToken> deviceTokens() throws InterruptedException;

  /** Returns the state of each coordinator. */
  Map<String, CoordinatorState> coordinators() throws InterruptedException;

  /** Returns what the coordinators know of each other. */
  CoordinatorReport group() throws InterruptedException;

  /** Returns the nodes that are known to be too old to run beside this release. */
  List<String> tooOld() throws InterruptedException;

  /** See {@link RecordSync#fetch}. */
  void fetch() throws IOException, InterruptedException;

  /** See {@link RecordSync#refresh}. */
  void refresh() throws InterruptedException;

  @Override
  void close();

  /** Asks through a session, which is closed with the result. */
  static LiveRing of(Session session) {
    return new LiveRing() {
      @Override
      public Ring ring() {
        return session.ring();
      }

      @Override
      public StatusView status() throws InterruptedException {
        return session.api().status();
      }

      @Override
      public Map<String, CoordinatorState> coordinators() throws InterruptedException {
        return session.api().coordinatorStates();
      }

      @Override
      public CoordinatorReport group() throws InterruptedException {
        return CoordinatorSurvey.of(session.api().connections(), session.ring()).report();
      }

      @Override
      public List<String> tooOld() throws InterruptedException {
        return CoordinatorSurvey.of(session.api().connections(), session.ring())
            .tooOld(session.api(), session.ring());
      }

      @Override
      public List<DeviceToken> deviceTokens() throws InterruptedException {
        return session.api().signs().deviceTokens();
      }

      @Override
      public void fetch() throws IOException, InterruptedException {
        RecordSync.fetch(session);
      }

      @Override
      public void refresh() throws InterruptedException {
        RecordSync.refresh(session);
      }

      @Override
      public void close() {
        session.close();
      }
    };
  }
}
