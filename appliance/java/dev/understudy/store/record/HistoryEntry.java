package dev.understudy.store.record;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.engine.Provenance;

/** One transaction of the recent past: what it changed, and the position after it. */
public record HistoryEntry(Position position, Changes changes, Provenance provenance) {}
