/** The files of verified backups: their format, their directory, and a restore that is pending. */
@NullMarked
package io.miniredis.server.persistence.backup;

import org.jspecify.annotations.NullMarked;
