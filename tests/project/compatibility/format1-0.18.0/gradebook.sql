BEGIN TRANSACTION;
CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL);
INSERT INTO "alembic_version" VALUES('e43177bfe90b');
CREATE TABLE assignment (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	duedate DATETIME, 
	course_id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (name), 
	FOREIGN KEY(course_id) REFERENCES course (id)
);
INSERT INTO "assignment" VALUES('9ba69d446c174c3a8c2f0a6b5f4757e4','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('8752b71921c84df3be4319d9cba8abba','check-encode','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('bb1b317453274ed7b7e4bd9198871003','check-decoder','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('f220aa1dbd26474a9e85dee1620dfcb8','check-exchange','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('43ee8f84c3944e828c36b1c5eb745664','check-serve','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('4f87f1979ad04f5093a4b5fe4b14fa15','reflection-patience','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('bc54c33c39894c5480b579018370ff19','reflection-silence','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('fefbe416d07a4a58b16024bcc98c775c','reflection-limit','8959fc5b8507408ea617bd6879b2e374','GradeCell');
INSERT INTO "base_cell" VALUES('2c3b411f6b7240bd84d514f766c3906d','encode','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
INSERT INTO "base_cell" VALUES('6b39f4a1a206479c9bd2a47f9418b153','decoder','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
INSERT INTO "base_cell" VALUES('2c597a0edb6545ed91785801fc3dc391','exchange','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
INSERT INTO "base_cell" VALUES('7fce7bd4dec04222845ed86551d92797','serve','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
INSERT INTO "base_cell" VALUES('e2d81ead04d84615a402ecf0bdea3340','reflection-patience','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
INSERT INTO "base_cell" VALUES('9319435d5bf043c18c560405b0b4f57c','reflection-silence','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
INSERT INTO "base_cell" VALUES('34a5a4822d96438aa40d2e6504b48a18','reflection-limit','8959fc5b8507408ea617bd6879b2e374','SolutionCell');
CREATE TABLE comment (
	id VARCHAR(32) NOT NULL, 
	notebook_id VARCHAR(32), 
	cell_id VARCHAR(32), 
	auto_comment TEXT, 
	manual_comment TEXT, 
	PRIMARY KEY (id), 
	UNIQUE (cell_id, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES submitted_notebook (id), 
	FOREIGN KEY(cell_id) REFERENCES base_cell (id)
);
INSERT INTO "comment" VALUES('c29df37860a645c79f495bfdf0fd777b','4e8fa466711f4d83aafdd88d57bf4bf3','2c3b411f6b7240bd84d514f766c3906d','No response.',NULL);
INSERT INTO "comment" VALUES('349e3ce2546141e7a202bceb0768d22a','4e8fa466711f4d83aafdd88d57bf4bf3','6b39f4a1a206479c9bd2a47f9418b153','No response.',NULL);
INSERT INTO "comment" VALUES('f7a8ee409ea14593a877cb169ad08669','4e8fa466711f4d83aafdd88d57bf4bf3','2c597a0edb6545ed91785801fc3dc391','No response.',NULL);
INSERT INTO "comment" VALUES('bf46f87c50bf42d99effae9683d0d826','4e8fa466711f4d83aafdd88d57bf4bf3','7fce7bd4dec04222845ed86551d92797','No response.',NULL);
INSERT INTO "comment" VALUES('1bd740e28b5b4d0eab8fce20886a4221','4e8fa466711f4d83aafdd88d57bf4bf3','e2d81ead04d84615a402ecf0bdea3340','No response.',NULL);
INSERT INTO "comment" VALUES('d3247696c8494ff58610a219294bc211','4e8fa466711f4d83aafdd88d57bf4bf3','9319435d5bf043c18c560405b0b4f57c','No response.',NULL);
INSERT INTO "comment" VALUES('85b7eb58c1334bbf8db109b2b768ab7e','4e8fa466711f4d83aafdd88d57bf4bf3','34a5a4822d96438aa40d2e6504b48a18','No response.',NULL);
INSERT INTO "comment" VALUES('437dcab37a3a4a938fd0a785fa387d80','16f690a6840d4c5989c61c5d761f4b98','2c3b411f6b7240bd84d514f766c3906d','No response.',NULL);
INSERT INTO "comment" VALUES('4862d28f117c4177aba0687a76e17647','16f690a6840d4c5989c61c5d761f4b98','6b39f4a1a206479c9bd2a47f9418b153','No response.',NULL);
INSERT INTO "comment" VALUES('a3d086e075f2412b873b7498318959bd','16f690a6840d4c5989c61c5d761f4b98','2c597a0edb6545ed91785801fc3dc391','No response.',NULL);
INSERT INTO "comment" VALUES('ea4fd70d728843f5bb9ec5cf2f040443','16f690a6840d4c5989c61c5d761f4b98','7fce7bd4dec04222845ed86551d92797','No response.',NULL);
INSERT INTO "comment" VALUES('709f15bc1e5c4c53baaf6c581477573a','16f690a6840d4c5989c61c5d761f4b98','e2d81ead04d84615a402ecf0bdea3340','No response.',NULL);
INSERT INTO "comment" VALUES('8fe5dd0f1ffc40018eb87f3c25c3e197','16f690a6840d4c5989c61c5d761f4b98','9319435d5bf043c18c560405b0b4f57c','No response.',NULL);
INSERT INTO "comment" VALUES('b41c906f4c164a609597bea907927b12','16f690a6840d4c5989c61c5d761f4b98','34a5a4822d96438aa40d2e6504b48a18','No response.',NULL);
CREATE TABLE course (
	id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (id)
);
INSERT INTO "course" VALUES('ds101');
INSERT INTO "course" VALUES('default_course');
CREATE TABLE ds101_canvas_columns (
	lab VARCHAR(128) NOT NULL, 
	title TEXT NOT NULL, 
	PRIMARY KEY (lab)
);
CREATE TABLE ds101_discarded_uploads (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	fingerprint TEXT NOT NULL, 
	PRIMARY KEY (lab, system, number)
);
CREATE TABLE ds101_due_dates (
	id VARCHAR(32) NOT NULL, 
	value TEXT NOT NULL, 
	PRIMARY KEY (id)
);
INSERT INTO "ds101_due_dates" VALUES('9ba69d446c174c3a8c2f0a6b5f4757e4','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('eb3d1b3ffec8465b880bba734dcaf5d8','26663 days, 0:00:00');
CREATE TABLE ds101_github_accounts (
	username VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (username)
);
CREATE TABLE ds101_grade_releases (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	checks_version INTEGER NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29',3,'0.18.0');
CREATE TABLE ds101_group_copies (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	digest TEXT NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_group_lists (
	lab VARCHAR(128) NOT NULL, 
	members JSON NOT NULL, 
	PRIMARY KEY (lab)
);
CREATE TABLE ds101_listings (
	student VARCHAR(128) NOT NULL, 
	login TEXT NOT NULL, 
	sis_id TEXT NOT NULL, 
	successor TEXT NOT NULL, 
	PRIMARY KEY (student)
);
CREATE TABLE ds101_lms_maximums (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	points TEXT NOT NULL, 
	PRIMARY KEY (lab, system)
);
CREATE TABLE ds101_mark_versions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	weights JSON NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:c2655f0433b6fc3ad1e482a06312574e0c6ce78ca8e40617fbaf8cbded9d29');
CREATE TABLE ds101_marks (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	question JSON NOT NULL, 
	points FLOAT, 
	most FLOAT NOT NULL, 
	verdicts JSON NOT NULL, 
	reason TEXT NOT NULL, 
	seed INTEGER NOT NULL, 
	size INTEGER NOT NULL, 
	alone BOOLEAN NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',4.0,4.0,'[["first", "holds"]]','',1280762644,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',7.0,11.0,'[["first", "holds"]]','',1874299723,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',1.0,7.0,'[["first", "holds"]]','',37552809,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',4.0,8.0,'[["first", "holds"]]','',1805335330,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',4.0,4.0,'[["first", "holds"]]','',1280762644,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',7.0,11.0,'[["first", "holds"]]','',1874299723,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',1.0,7.0,'[["first", "holds"]]','',37552809,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',4.0,8.0,'[["first", "holds"]]','',1805335330,2,0);
CREATE TABLE ds101_memberships (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	group_name TEXT NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_participants (
	lab VARCHAR(128) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	name TEXT NOT NULL, 
	student TEXT NOT NULL, 
	submitted DATETIME, 
	maximum TEXT NOT NULL, 
	PRIMARY KEY (lab, number)
);
CREATE TABLE ds101_receipts (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	submitters JSON NOT NULL, 
	submitted TEXT NOT NULL, 
	PRIMARY KEY (lab, system, number)
);
CREATE TABLE ds101_removed_cells (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	cell VARCHAR(128) NOT NULL, 
	kind VARCHAR(16) NOT NULL, 
	manual JSON NOT NULL, 
	PRIMARY KEY (lab, student, cell, kind)
);
CREATE TABLE ds101_shared_entries (
	id VARCHAR(32) NOT NULL, 
	value TEXT NOT NULL, 
	PRIMARY KEY (id)
);
CREATE TABLE ds101_submissions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	digest VARCHAR(64) NOT NULL, 
	refused TEXT NOT NULL, 
	notes JSON NOT NULL, 
	seconds FLOAT NOT NULL, 
	recorded DATETIME NOT NULL, 
	PRIMARY KEY (lab, student)
);
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','143f5b586edfbeb134974a4c8252d7d5cdadbcd0eb6ba65a54a00103b46d8eff','','["it was run"]',1.5,'2026-12-29 04:23:27.394459');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','1a2d8b2088e2f4f878068900e464e751983ae5942c672f38712218dd5590db68','','["it was run"]',1.5,'2026-12-29 04:23:27.519562');
CREATE TABLE ds101_uploads (
	lab VARCHAR(128) NOT NULL, 
	system VARCHAR(32) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	name TEXT NOT NULL, 
	owners JSON NOT NULL, 
	answer JSON, 
	late BOOLEAN NOT NULL, 
	attachment BIGINT NOT NULL, 
	entry TEXT NOT NULL, 
	latest_fingerprint TEXT NOT NULL, 
	fingerprint TEXT NOT NULL, 
	timestamp TEXT NOT NULL, 
	PRIMARY KEY (lab, system, number)
);
CREATE TABLE grade (
	id VARCHAR(32) NOT NULL, 
	notebook_id VARCHAR(32), 
	cell_id VARCHAR(32), 
	auto_score FLOAT, 
	manual_score FLOAT, 
	extra_credit FLOAT, 
	needs_manual_grade BOOLEAN NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (cell_id, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES submitted_notebook (id), 
	FOREIGN KEY(cell_id) REFERENCES base_cell (id)
);
INSERT INTO "grade" VALUES('00a08fcbd69d41da98d09f8abfaf8731','4e8fa466711f4d83aafdd88d57bf4bf3','8752b71921c84df3be4319d9cba8abba',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('94a6e5c82e984c72a17d4284969ed5aa','4e8fa466711f4d83aafdd88d57bf4bf3','bb1b317453274ed7b7e4bd9198871003',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('614e5f109c7f4b6da3e88f82ac255c58','4e8fa466711f4d83aafdd88d57bf4bf3','f220aa1dbd26474a9e85dee1620dfcb8',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c77a48984fe347acbd9479a3aa0f7dca','4e8fa466711f4d83aafdd88d57bf4bf3','43ee8f84c3944e828c36b1c5eb745664',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('460aff791bcb459a8e40936df248819e','4e8fa466711f4d83aafdd88d57bf4bf3','4f87f1979ad04f5093a4b5fe4b14fa15',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d0ba6f294d794a64a9d0544bec57421a','4e8fa466711f4d83aafdd88d57bf4bf3','bc54c33c39894c5480b579018370ff19',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c5c1a9eba7274087aec30e89536c4c57','4e8fa466711f4d83aafdd88d57bf4bf3','fefbe416d07a4a58b16024bcc98c775c',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('455f20d7c8ed4b9983338df7175f2261','16f690a6840d4c5989c61c5d761f4b98','8752b71921c84df3be4319d9cba8abba',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('4bce342b2dfb4815b5b720849080264b','16f690a6840d4c5989c61c5d761f4b98','bb1b317453274ed7b7e4bd9198871003',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3a74de3888154b7989f7f7d05c30b234','16f690a6840d4c5989c61c5d761f4b98','f220aa1dbd26474a9e85dee1620dfcb8',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e16c1cb6c8f34f5f8515f0e5e3fc1140','16f690a6840d4c5989c61c5d761f4b98','43ee8f84c3944e828c36b1c5eb745664',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ddca2668fc6d485a8f190d2af6474f72','16f690a6840d4c5989c61c5d761f4b98','4f87f1979ad04f5093a4b5fe4b14fa15',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2c26450cf1d44667bd3bbdfaef87b063','16f690a6840d4c5989c61c5d761f4b98','bc54c33c39894c5480b579018370ff19',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('efbabb45374a4125b7682d7b5eb0a51a','16f690a6840d4c5989c61c5d761f4b98','fefbe416d07a4a58b16024bcc98c775c',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('8752b71921c84df3be4319d9cba8abba',4.0,'code');
INSERT INTO "grade_cells" VALUES('bb1b317453274ed7b7e4bd9198871003',11.0,'code');
INSERT INTO "grade_cells" VALUES('f220aa1dbd26474a9e85dee1620dfcb8',7.0,'code');
INSERT INTO "grade_cells" VALUES('43ee8f84c3944e828c36b1c5eb745664',8.0,'code');
INSERT INTO "grade_cells" VALUES('4f87f1979ad04f5093a4b5fe4b14fa15',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('bc54c33c39894c5480b579018370ff19',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('fefbe416d07a4a58b16024bcc98c775c',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('8959fc5b8507408ea617bd6879b2e374','lab01-framing','9ba69d446c174c3a8c2f0a6b5f4757e4','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('2c3b411f6b7240bd84d514f766c3906d');
INSERT INTO "solution_cells" VALUES('6b39f4a1a206479c9bd2a47f9418b153');
INSERT INTO "solution_cells" VALUES('2c597a0edb6545ed91785801fc3dc391');
INSERT INTO "solution_cells" VALUES('7fce7bd4dec04222845ed86551d92797');
INSERT INTO "solution_cells" VALUES('e2d81ead04d84615a402ecf0bdea3340');
INSERT INTO "solution_cells" VALUES('9319435d5bf043c18c560405b0b4f57c');
INSERT INTO "solution_cells" VALUES('34a5a4822d96438aa40d2e6504b48a18');
CREATE TABLE source_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	locked BOOLEAN NOT NULL, 
	source TEXT, 
	checksum VARCHAR(128), 
	notebook_id VARCHAR(32), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "source_cell" VALUES('bbdce649d648410186f38e2059330ea9','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('cf43a13238f945ed984ee9ea3f93d250','check-encode','code',1,'seed, size = 1, 1  # Grading runs more trials of the same properties.
### BEGIN HIDDEN TESTS
seed, size = 2081, 2
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','ad3da602179f0cc0095da639ec3ac678','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('b4c02056ac8f466183e05bdfe5b182d2','decoder','code',0,'class Decoder:
    """Extracts the messages from one byte stream, however the stream is split into pieces."""

    def __init__(self):
        """Create a decoder for a new stream."""
        raise NotYet  # your code, in place of this line

    def feed(self, data: bytes) -> list[str]:
        """Accept the next piece of the stream and return the messages that it completes, in order.

        The list is empty if the piece completes no frame.

        Raises:
            FrameTooLarge: As soon as a header announces more than LIMIT bytes.
            UnicodeDecodeError: If a payload is not valid UTF-8.
        """
        raise NotYet  # your code, in place of this line

    def finish(self) -> None:
        """Handle the end of the stream.

        Raises:
            Truncated: If the stream ended in the middle of a frame.
        """
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('5d80d97c792449e794c41200783a1c5b','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 2
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','c3130c7d828ab309365b03478c487d1e','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('66f9d9efb77d40f7ab6878faa79d9f16','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('a4c730b9bf64485882a7afd65417fe05','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 2
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','b6403c6f18c1452ba93666a68d30671b','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('e676da89ee8145b091191dfd2b70c123','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('cfa9172f02a242d8a4fe490d0ae9edf2','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 2
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','ae7d54cdf81bfd39b9b76d448216e489','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('a850b73fb27a42d8a037630dea314eb8','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('5bdf12f184434c0089939a9c11fc306f','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','8959fc5b8507408ea617bd6879b2e374');
INSERT INTO "source_cell" VALUES('b155f97f7f554bfa9d5fb041ddd7e62a','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','8959fc5b8507408ea617bd6879b2e374');
CREATE TABLE student (
	id VARCHAR(128) NOT NULL, 
	first_name VARCHAR(128), 
	last_name VARCHAR(128), 
	email VARCHAR(128), 
	lms_user_id VARCHAR(128), 
	PRIMARY KEY (id)
);
INSERT INTO "student" VALUES('ada',NULL,NULL,NULL,NULL);
INSERT INTO "student" VALUES('bob',NULL,NULL,NULL,NULL);
CREATE TABLE submitted_assignment (
	id VARCHAR(32) NOT NULL, 
	assignment_id VARCHAR(32), 
	student_id VARCHAR(128), 
	timestamp DATETIME, 
	extension DATETIME, 
	PRIMARY KEY (id), 
	UNIQUE (assignment_id, student_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id), 
	FOREIGN KEY(student_id) REFERENCES student (id)
);
INSERT INTO "submitted_assignment" VALUES('0df1a0cad3c345c0ac0bafcdedbd4308','9ba69d446c174c3a8c2f0a6b5f4757e4','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('eb3d1b3ffec8465b880bba734dcaf5d8','9ba69d446c174c3a8c2f0a6b5f4757e4','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
CREATE TABLE submitted_notebook (
	id VARCHAR(32) NOT NULL, 
	assignment_id VARCHAR(32), 
	notebook_id VARCHAR(32), 
	flagged BOOLEAN, 
	late_submission_penalty FLOAT, 
	PRIMARY KEY (id), 
	UNIQUE (notebook_id, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES submitted_assignment (id), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "submitted_notebook" VALUES('4e8fa466711f4d83aafdd88d57bf4bf3','0df1a0cad3c345c0ac0bafcdedbd4308','8959fc5b8507408ea617bd6879b2e374',0,3.2);
INSERT INTO "submitted_notebook" VALUES('16f690a6840d4c5989c61c5d761f4b98','eb3d1b3ffec8465b880bba734dcaf5d8','8959fc5b8507408ea617bd6879b2e374',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
