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
INSERT INTO "assignment" VALUES('290c1c3c62844539a77194347b4ea846','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('a0345a02f44f4014bccb7c230d86ae79','check-encode','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('548c74fddb0c4aff8698da3dc8d0bf0e','check-decoder','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('bb6951f75b0749c3806c989376f56756','check-exchange','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('5de5fd13c7dd42069372e037a9426c23','check-serve','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('f6c433f700f8479c88cc2e2757d7f487','reflection-patience','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('673913ad7c1f4416a0c54e7c5311f7f1','reflection-silence','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('57453c7aea914cc79155bccef9857cc7','reflection-limit','f2130eb34e374c838990f738ead51bb1','GradeCell');
INSERT INTO "base_cell" VALUES('5fbbb36d1ad3451ea31ca45418d686a2','encode','f2130eb34e374c838990f738ead51bb1','SolutionCell');
INSERT INTO "base_cell" VALUES('f8ce28e0c12740d688cadafe47095683','decoder','f2130eb34e374c838990f738ead51bb1','SolutionCell');
INSERT INTO "base_cell" VALUES('df7f99fadf2b405c91ca1e731d512fe4','exchange','f2130eb34e374c838990f738ead51bb1','SolutionCell');
INSERT INTO "base_cell" VALUES('9bb704bc2063465e8278c9aaeec58ed5','serve','f2130eb34e374c838990f738ead51bb1','SolutionCell');
INSERT INTO "base_cell" VALUES('2eac652452294b05a4b8e4325d1e548d','reflection-patience','f2130eb34e374c838990f738ead51bb1','SolutionCell');
INSERT INTO "base_cell" VALUES('1c2e41188ca94df594fab94737cea159','reflection-silence','f2130eb34e374c838990f738ead51bb1','SolutionCell');
INSERT INTO "base_cell" VALUES('cd6b9fcc348049878e9db34d5e841f2f','reflection-limit','f2130eb34e374c838990f738ead51bb1','SolutionCell');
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
INSERT INTO "comment" VALUES('058a1127170a435d93883ba05aa0e147','3c26c02e3c3a4ada916e25d8b7d5c10d','5fbbb36d1ad3451ea31ca45418d686a2','No response.',NULL);
INSERT INTO "comment" VALUES('f53f881faff6425fbe12c9ea46e06871','3c26c02e3c3a4ada916e25d8b7d5c10d','f8ce28e0c12740d688cadafe47095683','No response.',NULL);
INSERT INTO "comment" VALUES('ded69391204d4c179febf9f1f4ef8a57','3c26c02e3c3a4ada916e25d8b7d5c10d','df7f99fadf2b405c91ca1e731d512fe4','No response.',NULL);
INSERT INTO "comment" VALUES('a015a10360a54ecfbb3408a514acc37d','3c26c02e3c3a4ada916e25d8b7d5c10d','9bb704bc2063465e8278c9aaeec58ed5','No response.',NULL);
INSERT INTO "comment" VALUES('62eefc48bc674fd292f9ad686ecdf0ad','3c26c02e3c3a4ada916e25d8b7d5c10d','2eac652452294b05a4b8e4325d1e548d','No response.',NULL);
INSERT INTO "comment" VALUES('32152227616641f38f9886985ce5eb4a','3c26c02e3c3a4ada916e25d8b7d5c10d','1c2e41188ca94df594fab94737cea159','No response.',NULL);
INSERT INTO "comment" VALUES('007a1ab7c04348f3a513aa1bad622a42','3c26c02e3c3a4ada916e25d8b7d5c10d','cd6b9fcc348049878e9db34d5e841f2f','No response.',NULL);
INSERT INTO "comment" VALUES('6fdb60012e5843958a1c12199e50a3a2','fa1bcc4b135d4d0bafabe8c31a079601','5fbbb36d1ad3451ea31ca45418d686a2','No response.',NULL);
INSERT INTO "comment" VALUES('fbf3c0c447b04a2da6d0a2712e2b8603','fa1bcc4b135d4d0bafabe8c31a079601','f8ce28e0c12740d688cadafe47095683','No response.',NULL);
INSERT INTO "comment" VALUES('67a0c839fbb74f3db0fa9fadf55d5703','fa1bcc4b135d4d0bafabe8c31a079601','df7f99fadf2b405c91ca1e731d512fe4','No response.',NULL);
INSERT INTO "comment" VALUES('2e39a04e62d640e2bac5350dac0493eb','fa1bcc4b135d4d0bafabe8c31a079601','9bb704bc2063465e8278c9aaeec58ed5','No response.',NULL);
INSERT INTO "comment" VALUES('3a91e70944124116b3b5271995dd3f0a','fa1bcc4b135d4d0bafabe8c31a079601','2eac652452294b05a4b8e4325d1e548d','No response.',NULL);
INSERT INTO "comment" VALUES('88125eefa1cd4931abeaf6c65f8db002','fa1bcc4b135d4d0bafabe8c31a079601','1c2e41188ca94df594fab94737cea159','No response.',NULL);
INSERT INTO "comment" VALUES('17f3f7f5ce18441788fdcced5f6ef4a4','fa1bcc4b135d4d0bafabe8c31a079601','cd6b9fcc348049878e9db34d5e841f2f','No response.',NULL);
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
CREATE TABLE ds101_grade_releases (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	checks_version INTEGER NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673',2,'0.9.0');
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
CREATE TABLE ds101_mark_versions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	weights JSON NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','e5e8f092024ed9f4eeb3e06f57b0eb126bed8e94db9c1f488e7223e5b16c6673');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',1.0,4.0,'[["first", "holds"]]','',760840716,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',6.0,11.0,'[["first", "holds"]]','',1804291482,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',7.0,7.0,'[["first", "holds"]]','',1279910791,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',4.0,8.0,'[["first", "holds"]]','',2125584877,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',1.0,4.0,'[["first", "holds"]]','',760840716,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',6.0,11.0,'[["first", "holds"]]','',1804291482,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',7.0,7.0,'[["first", "holds"]]','',1279910791,2,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',4.0,8.0,'[["first", "holds"]]','',2125584877,2,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','a10ee5cf69a1890733c7b76668f6290a5d0580b2484164b4b2ae7dfa91a77ed6','','["it was run"]',1.5,'2026-12-26 20:44:59.629493');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','71638b1350bacfa0e68b332ca2ff0a92ce2955c9c75e697faa1634af969a4dbd','','["it was run"]',1.5,'2026-12-26 20:45:00.389735');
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
INSERT INTO "grade" VALUES('385e03eb8f2e4aacbdf349682cadbd91','3c26c02e3c3a4ada916e25d8b7d5c10d','a0345a02f44f4014bccb7c230d86ae79',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a33f0dd082cd460c9c909824556db888','3c26c02e3c3a4ada916e25d8b7d5c10d','548c74fddb0c4aff8698da3dc8d0bf0e',6.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9e3da476d7834650ad60031d5a575974','3c26c02e3c3a4ada916e25d8b7d5c10d','bb6951f75b0749c3806c989376f56756',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('01a45ec8a1d8486f9dfaa50a2de7ff15','3c26c02e3c3a4ada916e25d8b7d5c10d','5de5fd13c7dd42069372e037a9426c23',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f208a50c5a0344ac801a00505a38035c','3c26c02e3c3a4ada916e25d8b7d5c10d','f6c433f700f8479c88cc2e2757d7f487',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('49f4eb8b4a4f4c849d2b71550c3b1f2c','3c26c02e3c3a4ada916e25d8b7d5c10d','673913ad7c1f4416a0c54e7c5311f7f1',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b729ef6e70874726b5d14d1949b8a8bb','3c26c02e3c3a4ada916e25d8b7d5c10d','57453c7aea914cc79155bccef9857cc7',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('af75f3889c334516b5f73e32ac9c56c7','fa1bcc4b135d4d0bafabe8c31a079601','a0345a02f44f4014bccb7c230d86ae79',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6436392443674617b4f8414e269f86d8','fa1bcc4b135d4d0bafabe8c31a079601','548c74fddb0c4aff8698da3dc8d0bf0e',6.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('39f3b4c240ca477e90b95c4cf4ea9dde','fa1bcc4b135d4d0bafabe8c31a079601','bb6951f75b0749c3806c989376f56756',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fccafa8852e74386ac45fa7f2e604ff8','fa1bcc4b135d4d0bafabe8c31a079601','5de5fd13c7dd42069372e037a9426c23',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8c048ddfdb1048a29036e45205495f73','fa1bcc4b135d4d0bafabe8c31a079601','f6c433f700f8479c88cc2e2757d7f487',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('789f328afb134a1fbd917f5010b264e8','fa1bcc4b135d4d0bafabe8c31a079601','673913ad7c1f4416a0c54e7c5311f7f1',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c50d58d519f24d00894e80800671e48a','fa1bcc4b135d4d0bafabe8c31a079601','57453c7aea914cc79155bccef9857cc7',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('a0345a02f44f4014bccb7c230d86ae79',4.0,'code');
INSERT INTO "grade_cells" VALUES('548c74fddb0c4aff8698da3dc8d0bf0e',11.0,'code');
INSERT INTO "grade_cells" VALUES('bb6951f75b0749c3806c989376f56756',7.0,'code');
INSERT INTO "grade_cells" VALUES('5de5fd13c7dd42069372e037a9426c23',8.0,'code');
INSERT INTO "grade_cells" VALUES('f6c433f700f8479c88cc2e2757d7f487',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('673913ad7c1f4416a0c54e7c5311f7f1',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('57453c7aea914cc79155bccef9857cc7',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('f2130eb34e374c838990f738ead51bb1','lab01-framing','290c1c3c62844539a77194347b4ea846','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('5fbbb36d1ad3451ea31ca45418d686a2');
INSERT INTO "solution_cells" VALUES('f8ce28e0c12740d688cadafe47095683');
INSERT INTO "solution_cells" VALUES('df7f99fadf2b405c91ca1e731d512fe4');
INSERT INTO "solution_cells" VALUES('9bb704bc2063465e8278c9aaeec58ed5');
INSERT INTO "solution_cells" VALUES('2eac652452294b05a4b8e4325d1e548d');
INSERT INTO "solution_cells" VALUES('1c2e41188ca94df594fab94737cea159');
INSERT INTO "solution_cells" VALUES('cd6b9fcc348049878e9db34d5e841f2f');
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
INSERT INTO "source_cell" VALUES('521b80ae4f444fb3b5d28338962e613e','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('a42884b450f04043ae0593a9d674b535','check-encode','code',1,'seed, size = 1, 1  # Grading runs more trials of the same properties.
### BEGIN HIDDEN TESTS
seed, size = 2081, 2
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','ad3da602179f0cc0095da639ec3ac678','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('049c62d41b6f4824b561fc359f5d13f8','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('0b10c0d3d41b4ae99f5728c3f853fa11','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 2
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','c3130c7d828ab309365b03478c487d1e','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('7f63be6efa3844c9ac702bb71f2a75d0','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('07508e970ade4b1fae681761d90a3979','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 2
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','b6403c6f18c1452ba93666a68d30671b','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('36798048a46045cd8b15f14b2968dfd1','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('bace69eb5c144471a84e377c969379aa','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 2
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','ae7d54cdf81bfd39b9b76d448216e489','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('6d32ab3ecae542af9aac108843fa97da','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('7a6f1290e0e64f9583fd50b161ad76ce','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','f2130eb34e374c838990f738ead51bb1');
INSERT INTO "source_cell" VALUES('6c253bd5919a40a0acabf959dac4bf24','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','f2130eb34e374c838990f738ead51bb1');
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
INSERT INTO "submitted_assignment" VALUES('aed3a48730a4403c98c1d7f9687284da','290c1c3c62844539a77194347b4ea846','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('eec8920afdbb430882a7ac44422d28b1','290c1c3c62844539a77194347b4ea846','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('3c26c02e3c3a4ada916e25d8b7d5c10d','aed3a48730a4403c98c1d7f9687284da','f2130eb34e374c838990f738ead51bb1',0,3.6);
INSERT INTO "submitted_notebook" VALUES('fa1bcc4b135d4d0bafabe8c31a079601','eec8920afdbb430882a7ac44422d28b1','f2130eb34e374c838990f738ead51bb1',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
