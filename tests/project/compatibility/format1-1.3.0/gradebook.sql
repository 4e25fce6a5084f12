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
INSERT INTO "assignment" VALUES('616c66c49e3147c0be9aaf6dbe1b1c63','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('0834e3e98b0b4b998390d8956ba1ea98','check-encode','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('bc33a19586264bbe91304600130475d8','check-decoder','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('f0d5f9666430409582225d5064be3863','check-exchange','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('943db76b6b04443391c993e875968598','check-serve','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('42b94d16c31d458784779117546e15a7','reflection-patience','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('a474acc3c2bf413b978a0d340259fa56','reflection-silence','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('22878fe598e045c09a16343c27c4c10f','reflection-limit','c232005dbeef4864969677476fdc9a7e','GradeCell');
INSERT INTO "base_cell" VALUES('1322390b688249119c8cf62a322d79e6','encode','c232005dbeef4864969677476fdc9a7e','SolutionCell');
INSERT INTO "base_cell" VALUES('f86e562d42cc4db18df785367f566084','decoder','c232005dbeef4864969677476fdc9a7e','SolutionCell');
INSERT INTO "base_cell" VALUES('4c4c1082f71c41a395bb76d603f02180','exchange','c232005dbeef4864969677476fdc9a7e','SolutionCell');
INSERT INTO "base_cell" VALUES('e40cf594163f439e8bfd556184b4910d','serve','c232005dbeef4864969677476fdc9a7e','SolutionCell');
INSERT INTO "base_cell" VALUES('0d7f0fac168e48f4985f3d750fe3bc72','reflection-patience','c232005dbeef4864969677476fdc9a7e','SolutionCell');
INSERT INTO "base_cell" VALUES('8436179d30af4ecc8e95768e152a89df','reflection-silence','c232005dbeef4864969677476fdc9a7e','SolutionCell');
INSERT INTO "base_cell" VALUES('18a9ec55c7484b3ea9171f5796baf609','reflection-limit','c232005dbeef4864969677476fdc9a7e','SolutionCell');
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
INSERT INTO "comment" VALUES('0c2ca90f311a4fa5a5feb67786079a6f','057daf0eb7b24bd686230a7ccf43fa8f','1322390b688249119c8cf62a322d79e6','No response.',NULL);
INSERT INTO "comment" VALUES('ead04ba24e704a5f9b96d37b5459d053','057daf0eb7b24bd686230a7ccf43fa8f','f86e562d42cc4db18df785367f566084','No response.',NULL);
INSERT INTO "comment" VALUES('47d2102e0c95403e84377d85d2329622','057daf0eb7b24bd686230a7ccf43fa8f','4c4c1082f71c41a395bb76d603f02180','No response.',NULL);
INSERT INTO "comment" VALUES('e907f2bec29d41a4a195fb97896eab91','057daf0eb7b24bd686230a7ccf43fa8f','e40cf594163f439e8bfd556184b4910d','No response.',NULL);
INSERT INTO "comment" VALUES('ff3acebf63d0438abce14edb4aacb962','057daf0eb7b24bd686230a7ccf43fa8f','0d7f0fac168e48f4985f3d750fe3bc72','No response.',NULL);
INSERT INTO "comment" VALUES('eff6f6bf2558448794d36d8d83dfd4aa','057daf0eb7b24bd686230a7ccf43fa8f','8436179d30af4ecc8e95768e152a89df','No response.',NULL);
INSERT INTO "comment" VALUES('0f4bc77664ce4841aa26d3a4a390b9c8','057daf0eb7b24bd686230a7ccf43fa8f','18a9ec55c7484b3ea9171f5796baf609','No response.',NULL);
INSERT INTO "comment" VALUES('98d2380d7d5344aa9c5405d39af53f83','ae6e2b06df674158857555c61d0a7fac','1322390b688249119c8cf62a322d79e6','No response.',NULL);
INSERT INTO "comment" VALUES('b73a27ba488d47cca9dcb54033f1b782','ae6e2b06df674158857555c61d0a7fac','f86e562d42cc4db18df785367f566084','No response.',NULL);
INSERT INTO "comment" VALUES('a1e56caa690b40dba3d960f84b4309c3','ae6e2b06df674158857555c61d0a7fac','4c4c1082f71c41a395bb76d603f02180','No response.',NULL);
INSERT INTO "comment" VALUES('22f9cf5f287c4d9f99d936b8aba44804','ae6e2b06df674158857555c61d0a7fac','e40cf594163f439e8bfd556184b4910d','No response.',NULL);
INSERT INTO "comment" VALUES('14d8c1f3e4434913915a9775296ca6df','ae6e2b06df674158857555c61d0a7fac','0d7f0fac168e48f4985f3d750fe3bc72','No response.',NULL);
INSERT INTO "comment" VALUES('71f3d495afb64d1ab861497cb65cd952','ae6e2b06df674158857555c61d0a7fac','8436179d30af4ecc8e95768e152a89df','No response.',NULL);
INSERT INTO "comment" VALUES('6968b0b27449424da8b7b72a07f73adc','ae6e2b06df674158857555c61d0a7fac','18a9ec55c7484b3ea9171f5796baf609','No response.',NULL);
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
CREATE TABLE ds101_collection_times (
	lab VARCHAR(128) NOT NULL, 
	number VARCHAR(32) NOT NULL, 
	attachment BIGINT NOT NULL, 
	fingerprint VARCHAR(128) NOT NULL, 
	time DATETIME NOT NULL, 
	PRIMARY KEY (lab, number, attachment, fingerprint)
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
INSERT INTO "ds101_due_dates" VALUES('616c66c49e3147c0be9aaf6dbe1b1c63','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('9d28ee90d2434cd68ad93c20c28fea97','26663 days, 0:00:00');
CREATE TABLE ds101_excusals (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	PRIMARY KEY (lab, student)
);
CREATE TABLE ds101_failing_steps (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	steps JSON NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-encode','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-decoder','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-exchange','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-serve','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-encode','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-decoder','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-exchange','1.3.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-serve','1.3.0','[]');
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
CREATE TABLE ds101_grade_editions (
	lab VARCHAR(128) NOT NULL, 
	student VARCHAR(128) NOT NULL, 
	grade_id VARCHAR(128) NOT NULL, 
	ds101_version VARCHAR(64) NOT NULL, 
	edition VARCHAR(16) NOT NULL, 
	PRIMARY KEY (lab, student, grade_id)
);
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-encode','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-decoder','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-exchange','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-serve','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-encode','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-decoder','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-exchange','1.3.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-serve','1.3.0','1.1');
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.3.0');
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
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',746798753,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',2.0,11.0,'[["first", "holds"]]','',1826731910,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',6.0,7.0,'[["first", "holds"]]','',1109681726,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',0.0,8.0,'[["first", "holds"]]','',178856685,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',746798753,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',2.0,11.0,'[["first", "holds"]]','',1826731910,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',6.0,7.0,'[["first", "holds"]]','',1109681726,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',0.0,8.0,'[["first", "holds"]]','',178856685,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','12eb0cb0da6fb996d846d94a5faa4aa5ff2613419c565464ed7243fc942e7fbd','','["it was run"]',1.5,'2027-01-03 10:40:17.413306');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','6be945e8fee17545e49cbdcb1779e41de70f034737d0c93be5c222c8cef4f206','','["it was run"]',1.5,'2027-01-03 10:40:18.027163');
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
INSERT INTO "grade" VALUES('a5a2bedfedb346fdb9365a08726e6daf','057daf0eb7b24bd686230a7ccf43fa8f','0834e3e98b0b4b998390d8956ba1ea98',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('dff4993f997f4d4dbbcc92647eb18f48','057daf0eb7b24bd686230a7ccf43fa8f','bc33a19586264bbe91304600130475d8',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6d9f8604126f49fd8fc3acf447984ef3','057daf0eb7b24bd686230a7ccf43fa8f','f0d5f9666430409582225d5064be3863',6.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('43608d3a736d4481b5abfd826fdb3479','057daf0eb7b24bd686230a7ccf43fa8f','943db76b6b04443391c993e875968598',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('158078345de8431da2a146ec3ac0120b','057daf0eb7b24bd686230a7ccf43fa8f','42b94d16c31d458784779117546e15a7',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f7698071e28c4678a6da6ca9484d958e','057daf0eb7b24bd686230a7ccf43fa8f','a474acc3c2bf413b978a0d340259fa56',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('acfa1902f8664626988e784605157d64','057daf0eb7b24bd686230a7ccf43fa8f','22878fe598e045c09a16343c27c4c10f',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('5b27179598104804a443783cb175fcc0','ae6e2b06df674158857555c61d0a7fac','0834e3e98b0b4b998390d8956ba1ea98',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('67034640a6dc41cea451c3921b6e3d78','ae6e2b06df674158857555c61d0a7fac','bc33a19586264bbe91304600130475d8',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2e601022723748bfbe32abec3441f772','ae6e2b06df674158857555c61d0a7fac','f0d5f9666430409582225d5064be3863',6.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ff8d87822da341b4a8cb6b4622e0fc53','ae6e2b06df674158857555c61d0a7fac','943db76b6b04443391c993e875968598',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('cf2c644e1b314c43af2fe4f7b611031b','ae6e2b06df674158857555c61d0a7fac','42b94d16c31d458784779117546e15a7',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('4afa379d6893483bb3f7834ec3a3f49f','ae6e2b06df674158857555c61d0a7fac','a474acc3c2bf413b978a0d340259fa56',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ff72eb90043a4caabeef2b0098ae1e26','ae6e2b06df674158857555c61d0a7fac','22878fe598e045c09a16343c27c4c10f',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('0834e3e98b0b4b998390d8956ba1ea98',4.0,'code');
INSERT INTO "grade_cells" VALUES('bc33a19586264bbe91304600130475d8',11.0,'code');
INSERT INTO "grade_cells" VALUES('f0d5f9666430409582225d5064be3863',7.0,'code');
INSERT INTO "grade_cells" VALUES('943db76b6b04443391c993e875968598',8.0,'code');
INSERT INTO "grade_cells" VALUES('42b94d16c31d458784779117546e15a7',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('a474acc3c2bf413b978a0d340259fa56',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('22878fe598e045c09a16343c27c4c10f',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('c232005dbeef4864969677476fdc9a7e','lab01-framing','616c66c49e3147c0be9aaf6dbe1b1c63','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('1322390b688249119c8cf62a322d79e6');
INSERT INTO "solution_cells" VALUES('f86e562d42cc4db18df785367f566084');
INSERT INTO "solution_cells" VALUES('4c4c1082f71c41a395bb76d603f02180');
INSERT INTO "solution_cells" VALUES('e40cf594163f439e8bfd556184b4910d');
INSERT INTO "solution_cells" VALUES('0d7f0fac168e48f4985f3d750fe3bc72');
INSERT INTO "solution_cells" VALUES('8436179d30af4ecc8e95768e152a89df');
INSERT INTO "solution_cells" VALUES('18a9ec55c7484b3ea9171f5796baf609');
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
INSERT INTO "source_cell" VALUES('ebd2aa47f21346baac2c5963972e171e','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message:
    a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8,
    and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','4290e916d786c1a9bf8e042bd74ff0ff','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('958a9229072849528130d7b50bd935ae','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('575d3480dbfa485ea5f0ea45c5985596','decoder','code',0,'class Decoder:
    """Extracts the messages from one byte stream,
    however the stream is split into pieces."""

    def __init__(self):
        """Create a decoder for a new stream."""
        raise NotYet  # your code, in place of this line

    def feed(self, data: bytes) -> list[str]:
        """Accept the next piece of the stream and return the messages
        that it completes, in order.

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
        raise NotYet  # your code, in place of this line','719f52fe8a679c0eea481307f99d0423','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('4417426eaf2542118223610dbce5c92a','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('3395b8746406484980db7ecec41c0a06','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message
    that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds
            after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','95c842e7e47b7233dbd7caf90f5f3673','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('6de9f8fd8f8e402b8a288bb1b892913e','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('7caae3b519fe43e79628a061a83b90f6','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages
    back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or
    keeps the server waiting for `timeout` seconds, close its connection and
    keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','620c52aad6491ea5649386b768a4cbc9','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('30f9f49247954e79af572d9937ab4888','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('fb93ef708c0245c6873e2a9de1c0e115','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('3c37342853d34e559c4f5eda75b3e891','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','c232005dbeef4864969677476fdc9a7e');
INSERT INTO "source_cell" VALUES('97911e75e8e141e895d135edc700576a','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','c232005dbeef4864969677476fdc9a7e');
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
INSERT INTO "submitted_assignment" VALUES('d199f095fe4e4340b0a9df29f6221c06','616c66c49e3147c0be9aaf6dbe1b1c63','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('9d28ee90d2434cd68ad93c20c28fea97','616c66c49e3147c0be9aaf6dbe1b1c63','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('057daf0eb7b24bd686230a7ccf43fa8f','d199f095fe4e4340b0a9df29f6221c06','c232005dbeef4864969677476fdc9a7e',0,2.2);
INSERT INTO "submitted_notebook" VALUES('ae6e2b06df674158857555c61d0a7fac','9d28ee90d2434cd68ad93c20c28fea97','c232005dbeef4864969677476fdc9a7e',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
