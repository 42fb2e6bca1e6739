package io.countersign.service.internal.policy;

/** A permission for one sentence. A rule of the file that lists several types yields several. */
public record Rule(Callers who, Sentence sentence, Decision decision) {}
