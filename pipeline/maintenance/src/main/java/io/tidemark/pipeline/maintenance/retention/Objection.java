package io.tidemark.pipeline.maintenance.retention;

/** Why a backup stays although a person has asked for its removal. */
public enum Objection {
    HELD("it is held"),
    CLAIMED("an instant recovery still reads it"),
    LAST_SOUND_BACKUP("no other sound backup would be left"),
    LATEST_STATE_NEEDS_IT("no other backup reaches the latest state"),
    WINDOW_NEEDS_IT("no other backup reaches all moments of retention.window that it reaches");

    private final String text;

    Objection(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
