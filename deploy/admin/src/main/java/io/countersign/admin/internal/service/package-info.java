/**
 * Operating a crypto service. {@code ServiceLocator} finds a server, and {@code OperatorClient}
 * calls it as the ring's requester, for {@code ServiceControl} and {@code Publisher}. {@code
 * ServiceNodes}, {@code LocalUsers} and {@code ArchivedLog} work on the files of a service on this
 * machine. {@code BatchFile} holds the items of one call.
 */
@NullMarked
package io.countersign.admin.internal.service;

import org.jspecify.annotations.NullMarked;
