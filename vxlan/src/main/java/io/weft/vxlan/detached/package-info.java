/** The encryptor in a process of its own, which carries frames while no agent runs (INV-NET-4). */
@NullMarked
package io.weft.vxlan.detached;

import org.jspecify.annotations.NullMarked;
