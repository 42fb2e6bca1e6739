/** Collects the facts about authorities and OIDC issuers that a requester can reach. */
@NullMarked
package io.countersign.admin.internal.survey;

import org.jspecify.annotations.NullMarked;
