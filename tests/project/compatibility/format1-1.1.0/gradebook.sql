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
INSERT INTO "assignment" VALUES('753d8b67f8ff41508140d6a1c4aecfc6','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('346b1087b6d94613a41b5078095a6d8a','check-encode','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('03bb1816fe6d43fe951893b3ad6abdde','check-decoder','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('d83734b2b56d492ca329ddbf02771bb7','check-exchange','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('ff2634942d13472aa855be3d2e52ea7f','check-serve','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('6f547c1cf88047d6ba9293dac9311abf','reflection-patience','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('7916579016e447d288a0cf8cca14019d','reflection-silence','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('65f5cabe935041df8ae75f496227235a','reflection-limit','3f0c9555d3d24be4b5b8ebe89748807d','GradeCell');
INSERT INTO "base_cell" VALUES('dffce8cc21234976bf21da2ccec83e93','encode','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
INSERT INTO "base_cell" VALUES('90659ef245154c3e8d8bc739e6588c37','decoder','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
INSERT INTO "base_cell" VALUES('f934f5683b5e45f78bf29e91d9607f1c','exchange','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
INSERT INTO "base_cell" VALUES('0d34e8b8685c438bb05d965eac7f472d','serve','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
INSERT INTO "base_cell" VALUES('27669af87500469ea2b994e5bb5a1ea5','reflection-patience','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
INSERT INTO "base_cell" VALUES('211071477c3f4ca9952ea2f0c5bcc187','reflection-silence','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
INSERT INTO "base_cell" VALUES('fc75a28b106d4173a6edcb182f1f2c09','reflection-limit','3f0c9555d3d24be4b5b8ebe89748807d','SolutionCell');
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
INSERT INTO "comment" VALUES('0b57e8b4b48c4101a4787c1c293c30f4','e49fa624a4b6407499943484bb87f2a4','dffce8cc21234976bf21da2ccec83e93','No response.',NULL);
INSERT INTO "comment" VALUES('5c7a63bf6cea4634aaf110314c84bb37','e49fa624a4b6407499943484bb87f2a4','90659ef245154c3e8d8bc739e6588c37','No response.',NULL);
INSERT INTO "comment" VALUES('745a15eab1c6474fbab716139ce1a107','e49fa624a4b6407499943484bb87f2a4','f934f5683b5e45f78bf29e91d9607f1c','No response.',NULL);
INSERT INTO "comment" VALUES('b84af9ef136146ffb5a027faf4d6359e','e49fa624a4b6407499943484bb87f2a4','0d34e8b8685c438bb05d965eac7f472d','No response.',NULL);
INSERT INTO "comment" VALUES('3dd40abf7c734faa91944b29dde9d059','e49fa624a4b6407499943484bb87f2a4','27669af87500469ea2b994e5bb5a1ea5','No response.',NULL);
INSERT INTO "comment" VALUES('470d63f1638e418f89cb5c4f318a0447','e49fa624a4b6407499943484bb87f2a4','211071477c3f4ca9952ea2f0c5bcc187','No response.',NULL);
INSERT INTO "comment" VALUES('1f5ce782cbd24a058a9b62baece1dee7','e49fa624a4b6407499943484bb87f2a4','fc75a28b106d4173a6edcb182f1f2c09','No response.',NULL);
INSERT INTO "comment" VALUES('3d3a1f874e2944febeed72a4350cff15','709f038c02c247758d33ebd1d25a91be','dffce8cc21234976bf21da2ccec83e93','No response.',NULL);
INSERT INTO "comment" VALUES('e6114c317cf24ba4abe9b04f93b38652','709f038c02c247758d33ebd1d25a91be','90659ef245154c3e8d8bc739e6588c37','No response.',NULL);
INSERT INTO "comment" VALUES('e75e3b9a061f4b65b446c5b80b86cee9','709f038c02c247758d33ebd1d25a91be','f934f5683b5e45f78bf29e91d9607f1c','No response.',NULL);
INSERT INTO "comment" VALUES('f8186f269e204ad88eae0fd7131ba4ac','709f038c02c247758d33ebd1d25a91be','0d34e8b8685c438bb05d965eac7f472d','No response.',NULL);
INSERT INTO "comment" VALUES('b13e9d608fbb44ad94bed6831ecb4d32','709f038c02c247758d33ebd1d25a91be','27669af87500469ea2b994e5bb5a1ea5','No response.',NULL);
INSERT INTO "comment" VALUES('e74aea436937449cbbdd41b157e2f577','709f038c02c247758d33ebd1d25a91be','211071477c3f4ca9952ea2f0c5bcc187','No response.',NULL);
INSERT INTO "comment" VALUES('b551e496154042c4b69c2c32d7783dd9','709f038c02c247758d33ebd1d25a91be','fc75a28b106d4173a6edcb182f1f2c09','No response.',NULL);
CREATE TABLE course (
	id VARCHAR(128) NOT NULL, 
	PRIMARY KEY (id), 
	UNIQUE (id)
);
INSERT INTO "course" VALUES('ds101');
INSERT INTO "course" VALUES('default_course');
CREATE TABLE ds101_brightspace_columns (
	lab VARCHAR(128) NOT NULL, 
	title TEXT NOT NULL, 
	PRIMARY KEY (lab)
);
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
INSERT INTO "ds101_due_dates" VALUES('753d8b67f8ff41508140d6a1c4aecfc6','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('19b937a39bfc41fe9bedefa479141058','26663 days, 0:00:00');
CREATE TABLE ds101_excusals (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_first_times (
	lab VARCHAR(128) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	first DATETIME, 
	replaced DATETIME, 
	is_repeated BOOLEAN NOT NULL, 
	PRIMARY KEY (lab, number)
);
CREATE TABLE ds101_github_accounts (
	username VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (username)
);
CREATE TABLE ds101_grade_notes (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	notes JSON NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-encode','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-decoder','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-exchange','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','ada','check-serve','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-encode','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-decoder','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-exchange','[]');
INSERT INTO "ds101_grade_notes" VALUES('lab01-framing','bob','check-serve','[]');
CREATE TABLE ds101_grade_releases (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	checks VARCHAR(64) NOT NULL, 
	checks_version INTEGER NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.0');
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
CREATE TABLE ds101_imported_grades (
	id INTEGER NOT NULL, 
	grade VARCHAR(32) NOT NULL, 
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	question TEXT NOT NULL, 
	version VARCHAR(64) NOT NULL, 
	points FLOAT NOT NULL, 
	comment TEXT NOT NULL, 
	grader TEXT NOT NULL, 
	graded DATETIME, 
	file TEXT NOT NULL, 
	imported DATETIME NOT NULL, 
	PRIMARY KEY (id)
);
CREATE TABLE ds101_list_entries (
	student VARCHAR(128) NOT NULL, 
	list_number INTEGER NOT NULL, 
	section TEXT NOT NULL, 
	is_missing BOOLEAN NOT NULL, 
	PRIMARY KEY (student)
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
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',1324864282,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',9.0,11.0,'[["first", "holds"]]','',1880100141,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',7.0,7.0,'[["first", "holds"]]','',1496566983,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',1.0,8.0,'[["first", "holds"]]','',371783908,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',1324864282,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',9.0,11.0,'[["first", "holds"]]','',1880100141,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',7.0,7.0,'[["first", "holds"]]','',1496566983,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',1.0,8.0,'[["first", "holds"]]','',371783908,1,0);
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
CREATE TABLE ds101_submission_numbers (
	submission VARCHAR(32) NOT NULL, 
	number INTEGER NOT NULL, 
	PRIMARY KEY (submission)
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','3d506e66ab80f4d0e6e25515b470745a40ecc4fdb54a9eff6c5c12a79a4b809f','','["it was run"]',1.5,'2026-12-31 17:12:47.014957');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','22cdac5679aa9cf4aff1bb386017213181b6cadf0e93d856f3f3d22919738f1b','','["it was run"]',1.5,'2026-12-31 17:12:47.169757');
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
INSERT INTO "grade" VALUES('6adfba6598c34955b0a875a1ff0b87cd','e49fa624a4b6407499943484bb87f2a4','346b1087b6d94613a41b5078095a6d8a',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('23e992d9705940bc90eaa3b32893e4b0','e49fa624a4b6407499943484bb87f2a4','03bb1816fe6d43fe951893b3ad6abdde',9.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a348e8bf63fc434887754f2360101532','e49fa624a4b6407499943484bb87f2a4','d83734b2b56d492ca329ddbf02771bb7',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ab5255f4fcbd4108918320147c2f770f','e49fa624a4b6407499943484bb87f2a4','ff2634942d13472aa855be3d2e52ea7f',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('71cc727c202f440a9173a09160f0a7aa','e49fa624a4b6407499943484bb87f2a4','6f547c1cf88047d6ba9293dac9311abf',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('32f81f74c80648ffa48d52894da048de','e49fa624a4b6407499943484bb87f2a4','7916579016e447d288a0cf8cca14019d',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8318a683a1344e84bf964ab19c2015fa','e49fa624a4b6407499943484bb87f2a4','65f5cabe935041df8ae75f496227235a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d380403acbaa42ab93c7f1bbf397c4fd','709f038c02c247758d33ebd1d25a91be','346b1087b6d94613a41b5078095a6d8a',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('5c133133147d4eefbcf735404b60ce31','709f038c02c247758d33ebd1d25a91be','03bb1816fe6d43fe951893b3ad6abdde',9.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('319ff8586eac4a4785bd1fc2617b8041','709f038c02c247758d33ebd1d25a91be','d83734b2b56d492ca329ddbf02771bb7',7.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fc21c36b997547ff81add5fbcfca9c39','709f038c02c247758d33ebd1d25a91be','ff2634942d13472aa855be3d2e52ea7f',1.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6289c3d9666b46ccb7a01d1212ec2da8','709f038c02c247758d33ebd1d25a91be','6f547c1cf88047d6ba9293dac9311abf',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9863b222309340119f1a6d9b18fd2cbc','709f038c02c247758d33ebd1d25a91be','7916579016e447d288a0cf8cca14019d',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('585075d3558a4e489ba034089954d759','709f038c02c247758d33ebd1d25a91be','65f5cabe935041df8ae75f496227235a',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('346b1087b6d94613a41b5078095a6d8a',4.0,'code');
INSERT INTO "grade_cells" VALUES('03bb1816fe6d43fe951893b3ad6abdde',11.0,'code');
INSERT INTO "grade_cells" VALUES('d83734b2b56d492ca329ddbf02771bb7',7.0,'code');
INSERT INTO "grade_cells" VALUES('ff2634942d13472aa855be3d2e52ea7f',8.0,'code');
INSERT INTO "grade_cells" VALUES('6f547c1cf88047d6ba9293dac9311abf',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('7916579016e447d288a0cf8cca14019d',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('65f5cabe935041df8ae75f496227235a',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('3f0c9555d3d24be4b5b8ebe89748807d','lab01-framing','753d8b67f8ff41508140d6a1c4aecfc6','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('dffce8cc21234976bf21da2ccec83e93');
INSERT INTO "solution_cells" VALUES('90659ef245154c3e8d8bc739e6588c37');
INSERT INTO "solution_cells" VALUES('f934f5683b5e45f78bf29e91d9607f1c');
INSERT INTO "solution_cells" VALUES('0d34e8b8685c438bb05d965eac7f472d');
INSERT INTO "solution_cells" VALUES('27669af87500469ea2b994e5bb5a1ea5');
INSERT INTO "solution_cells" VALUES('211071477c3f4ca9952ea2f0c5bcc187');
INSERT INTO "solution_cells" VALUES('fc75a28b106d4173a6edcb182f1f2c09');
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
INSERT INTO "source_cell" VALUES('91beda897d7c4983ba372860e23630a5','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('755edfb092bf4f199d8b1f44eeb3a17f','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('589f1c3c504a4cd6bccac601cc17da95','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('712f6bfd400b4c02bc66223b3967f217','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('7cf75b54c6104fb9b1a191939607dde6','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('ba6468d9c6dd4897950f1323cbf20de7','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('08a34255d61a44aa8373ce8702744366','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('e61bc982e33547f89d31f5738e5a8031','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('d2fb8f3ef0834007a13376d41f12138a','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('96aec2f430b04d968fd27a1868b6d0cb','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','3f0c9555d3d24be4b5b8ebe89748807d');
INSERT INTO "source_cell" VALUES('4877c7744b934bb787df38f760783351','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','3f0c9555d3d24be4b5b8ebe89748807d');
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
INSERT INTO "submitted_assignment" VALUES('9a934ea28de74a11856f2a8aa6bf89f2','753d8b67f8ff41508140d6a1c4aecfc6','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('19b937a39bfc41fe9bedefa479141058','753d8b67f8ff41508140d6a1c4aecfc6','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('e49fa624a4b6407499943484bb87f2a4','9a934ea28de74a11856f2a8aa6bf89f2','3f0c9555d3d24be4b5b8ebe89748807d',0,3.8);
INSERT INTO "submitted_notebook" VALUES('709f038c02c247758d33ebd1d25a91be','19b937a39bfc41fe9bedefa479141058','3f0c9555d3d24be4b5b8ebe89748807d',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
