package io.countersign.service.internal.node;

import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.assessment.StoreFacts;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.FetchedKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects a service's facts from its parts. None of them waits. */
record FactSource(
    String node,
    Path folder,
    boolean onSite,
    PolicyInForce policy,
    Supplier<Optional<String>> silence,
    Supplier<Optional<String>> auditHalted,
    RecordAge age,
    Supplier<StoreFacts> store,
    Supplier<Optional<ServiceFacts.Certificate>> certificate,
    Supplier<CriticalSettings.Report> dualControl,
    Supplier<List<FetchedKeys.Failure>> issuers,
    Supplier<List<ServiceFacts.Ending>> licences) {

  /**
   * @param withDualControl false to spare reading the user file
   */
  ServiceFacts of(Stages.View view, boolean withDualControl) {
    boolean hasPolicy = policy.find().isPresent();
    boolean failed = !view.code().equals(Status.NONE);
    Optional<String> silent =
        view.state() == State.SEALED && !failed && !view.revoked()
            ? silence.get()
            : Optional.empty();
    return new ServiceFacts(
        node,
        folder.toAbsolutePath(),
        onSite,
        new ServiceFacts.Stage(
            view.state(),
            silent.orElse(view.reason()),
            silent.isPresent() || view.code().equals(Status.UNSEAL_FAILED),
            view.revoked()),
        hasPolicy ? Optional.empty() : Optional.of(policy.whyNone()),
        auditHalted.get(),
        age.age(),
        age.limit(),
        store.get(),
        certificate.get(),
        hasPolicy && withDualControl ? Optional.of(dualControl.get()) : Optional.empty(),
        issuers.get(),
        licences.get());
  }
}
