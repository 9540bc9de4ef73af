package dev.understudy.record;

import dev.understudy.engine.Changes;
import dev.understudy.engine.Provenance;

/** One transaction of the recent past: what it changed, and the position after it. */
public record HistoryEntry(Position position, Changes changes, Provenance provenance) {}
