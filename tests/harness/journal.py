"""For tests that damage the segments of a killed broker."""


def prevent_replay(partition_directory):
    """The next start would otherwise restore the log's last records from the journal, and so undo the damage."""
    for marker in partition_directory.glob("journal-*"):
        marker.unlink()
