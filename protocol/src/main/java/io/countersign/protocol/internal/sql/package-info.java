/** Connects coordinators and crypto services to PostgreSQL. */
@NullMarked
package io.countersign.protocol.internal.sql;

import org.jspecify.annotations.NullMarked;
