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
INSERT INTO "assignment" VALUES('93981d56977b4424bda885908e37d6e9','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('a61d6ad76f9348bd8e7cda04483baae6','check-encode','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('7f31b20a15a044b5bb1cbbcbc5f17f59','check-decoder','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('4dac78b9f55a4b82bd46f500c32d035d','check-exchange','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('3516877b8bf449ec9a69e1f76f5223ba','check-serve','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('625681faf2ae4fd08bf45a4bb4a5942c','reflection-patience','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('192ca231b35843a8b28638d93eae997f','reflection-silence','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('c19c1780c4de4acf9ea6cdefc9746c7e','reflection-limit','006a8789c6f74c13b524cd42f95ed633','GradeCell');
INSERT INTO "base_cell" VALUES('24d1b0fd38a24054b22f9c62da0ec7fb','encode','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
INSERT INTO "base_cell" VALUES('87d9e33e8c1d428aa7e7f52d04b8fb5a','decoder','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
INSERT INTO "base_cell" VALUES('ec6ae0cdfe7b4e69acee85395e0ec167','exchange','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
INSERT INTO "base_cell" VALUES('719a4660049e474cbb44db1457dd620d','serve','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
INSERT INTO "base_cell" VALUES('876e9bb3aa864b51b84a662388e04597','reflection-patience','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
INSERT INTO "base_cell" VALUES('5e345c3e40a24662836489d0b4da6160','reflection-silence','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
INSERT INTO "base_cell" VALUES('9e368c00c5ff46d993e0985d8164af51','reflection-limit','006a8789c6f74c13b524cd42f95ed633','SolutionCell');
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
INSERT INTO "comment" VALUES('ee0bc41dbede40bbb7b7c4a9203d7f02','0884096d899448aea1aef4e0b50b2c20','24d1b0fd38a24054b22f9c62da0ec7fb','No response.',NULL);
INSERT INTO "comment" VALUES('aa2f9e819be54690876e66de4f7c4f78','0884096d899448aea1aef4e0b50b2c20','87d9e33e8c1d428aa7e7f52d04b8fb5a','No response.',NULL);
INSERT INTO "comment" VALUES('9b239df02eec4fc6a9194077f64a3718','0884096d899448aea1aef4e0b50b2c20','ec6ae0cdfe7b4e69acee85395e0ec167','No response.',NULL);
INSERT INTO "comment" VALUES('fa882143a78a4d5cae1d230f28ec825d','0884096d899448aea1aef4e0b50b2c20','719a4660049e474cbb44db1457dd620d','No response.',NULL);
INSERT INTO "comment" VALUES('cc297d5f6b484aa49afe354d0de7ac2b','0884096d899448aea1aef4e0b50b2c20','876e9bb3aa864b51b84a662388e04597','No response.',NULL);
INSERT INTO "comment" VALUES('3e96170a28b347b7b5316521b5931c01','0884096d899448aea1aef4e0b50b2c20','5e345c3e40a24662836489d0b4da6160','No response.',NULL);
INSERT INTO "comment" VALUES('d1fba7a719d14ff096e7ebfd9618e677','0884096d899448aea1aef4e0b50b2c20','9e368c00c5ff46d993e0985d8164af51','No response.',NULL);
INSERT INTO "comment" VALUES('579018dea6cc4fe59b3e461e38b465ee','0b3af9b5aa50432994a523b03fdb8576','24d1b0fd38a24054b22f9c62da0ec7fb','No response.',NULL);
INSERT INTO "comment" VALUES('c378ddb0d66547adae4c20eaa615def4','0b3af9b5aa50432994a523b03fdb8576','87d9e33e8c1d428aa7e7f52d04b8fb5a','No response.',NULL);
INSERT INTO "comment" VALUES('68a1a85b5c5f497189dd26841620546f','0b3af9b5aa50432994a523b03fdb8576','ec6ae0cdfe7b4e69acee85395e0ec167','No response.',NULL);
INSERT INTO "comment" VALUES('6b83aaf2838f4bf4a7c9af2e13d0c2ab','0b3af9b5aa50432994a523b03fdb8576','719a4660049e474cbb44db1457dd620d','No response.',NULL);
INSERT INTO "comment" VALUES('fc7485f8774c411097d55fb9f5def348','0b3af9b5aa50432994a523b03fdb8576','876e9bb3aa864b51b84a662388e04597','No response.',NULL);
INSERT INTO "comment" VALUES('2a3efe1a48114748b18c1511fb797d66','0b3af9b5aa50432994a523b03fdb8576','5e345c3e40a24662836489d0b4da6160','No response.',NULL);
INSERT INTO "comment" VALUES('323444ada1294062ac2ba2b2a282c186','0b3af9b5aa50432994a523b03fdb8576','9e368c00c5ff46d993e0985d8164af51','No response.',NULL);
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
INSERT INTO "ds101_due_dates" VALUES('93981d56977b4424bda885908e37d6e9','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('0ddf21f666954239a44e960d43beb6f6','26663 days, 0:00:00');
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
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-encode','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-decoder','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-exchange','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','ada','check-serve','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-encode','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-decoder','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-exchange','1.5.0','[]');
INSERT INTO "ds101_failing_steps" VALUES('lab01-framing','bob','check-serve','1.5.0','[]');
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
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-encode','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-decoder','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-exchange','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','ada','check-serve','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-encode','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-decoder','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-exchange','1.5.0','1.1');
INSERT INTO "ds101_grade_editions" VALUES('lab01-framing','bob','check-serve','1.5.0','1.1');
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:103e7213dfa15c6d145496734f0eaa9a8fe8f7f52a271dbb8cd6525e0842fd',6,'1.5.0');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',288600522,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',5.0,11.0,'[["first", "holds"]]','',1957308425,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',6.0,7.0,'[["first", "holds"]]','',1105545502,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',0.0,8.0,'[["first", "holds"]]','',1643297643,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',2.0,4.0,'[["first", "holds"]]','',288600522,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',5.0,11.0,'[["first", "holds"]]','',1957308425,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',6.0,7.0,'[["first", "holds"]]','',1105545502,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',0.0,8.0,'[["first", "holds"]]','',1643297643,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','acceaf4d286fe3f29a9c5c6226c24b310d2ccddb9be0afef1fba120ec9e4e666','','["it was run"]',1.5,'2027-01-04 20:34:23.455268');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','65fca40013161cdc35c5f0c99eba4f262b8eac4c6cea9b81571fa418676c1f7c','','["it was run"]',1.5,'2027-01-04 20:34:23.490221');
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
INSERT INTO "grade" VALUES('ddb700341ffd4e16a43e41ac10ba90b9','0884096d899448aea1aef4e0b50b2c20','a61d6ad76f9348bd8e7cda04483baae6',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('92ae789837094651a66b255f24e7adc3','0884096d899448aea1aef4e0b50b2c20','7f31b20a15a044b5bb1cbbcbc5f17f59',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a8761c23046d43d89545103ff3af5711','0884096d899448aea1aef4e0b50b2c20','4dac78b9f55a4b82bd46f500c32d035d',6.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('6e19fd1ae1e741e7b6a21da8bfe7b9c2','0884096d899448aea1aef4e0b50b2c20','3516877b8bf449ec9a69e1f76f5223ba',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('30d96d946b7c460a8f5e7e2a5a21ed3d','0884096d899448aea1aef4e0b50b2c20','625681faf2ae4fd08bf45a4bb4a5942c',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a020325cab0d47cdba65d03e3e442a6a','0884096d899448aea1aef4e0b50b2c20','192ca231b35843a8b28638d93eae997f',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('67748aed55ad48c9864df087c1596574','0884096d899448aea1aef4e0b50b2c20','c19c1780c4de4acf9ea6cdefc9746c7e',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('850dee5e2a9f4476b714982eb494f90b','0b3af9b5aa50432994a523b03fdb8576','a61d6ad76f9348bd8e7cda04483baae6',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b34c50a073e340bab0d06cadbd3f7767','0b3af9b5aa50432994a523b03fdb8576','7f31b20a15a044b5bb1cbbcbc5f17f59',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1c3db974056b4f27b6dce35bf52805e2','0b3af9b5aa50432994a523b03fdb8576','4dac78b9f55a4b82bd46f500c32d035d',6.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c5ccca3327ef41318f770f036630f8cb','0b3af9b5aa50432994a523b03fdb8576','3516877b8bf449ec9a69e1f76f5223ba',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('cd596b710094473fa181bfd99f598165','0b3af9b5aa50432994a523b03fdb8576','625681faf2ae4fd08bf45a4bb4a5942c',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e1b235b3bb3e48858b4d7b82c6d6d241','0b3af9b5aa50432994a523b03fdb8576','192ca231b35843a8b28638d93eae997f',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('179b783d259f4c8fadc510507a1b6e7a','0b3af9b5aa50432994a523b03fdb8576','c19c1780c4de4acf9ea6cdefc9746c7e',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('a61d6ad76f9348bd8e7cda04483baae6',4.0,'code');
INSERT INTO "grade_cells" VALUES('7f31b20a15a044b5bb1cbbcbc5f17f59',11.0,'code');
INSERT INTO "grade_cells" VALUES('4dac78b9f55a4b82bd46f500c32d035d',7.0,'code');
INSERT INTO "grade_cells" VALUES('3516877b8bf449ec9a69e1f76f5223ba',8.0,'code');
INSERT INTO "grade_cells" VALUES('625681faf2ae4fd08bf45a4bb4a5942c',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('192ca231b35843a8b28638d93eae997f',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('c19c1780c4de4acf9ea6cdefc9746c7e',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('006a8789c6f74c13b524cd42f95ed633','lab01-framing','93981d56977b4424bda885908e37d6e9','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('24d1b0fd38a24054b22f9c62da0ec7fb');
INSERT INTO "solution_cells" VALUES('87d9e33e8c1d428aa7e7f52d04b8fb5a');
INSERT INTO "solution_cells" VALUES('ec6ae0cdfe7b4e69acee85395e0ec167');
INSERT INTO "solution_cells" VALUES('719a4660049e474cbb44db1457dd620d');
INSERT INTO "solution_cells" VALUES('876e9bb3aa864b51b84a662388e04597');
INSERT INTO "solution_cells" VALUES('5e345c3e40a24662836489d0b4da6160');
INSERT INTO "solution_cells" VALUES('9e368c00c5ff46d993e0985d8164af51');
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
INSERT INTO "source_cell" VALUES('2954b87568194fd6adbb518b465ad8a9','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message:
    a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8,
    and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','4290e916d786c1a9bf8e042bd74ff0ff','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('bd0f0e7a1d674a8a929c761490c4af50','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('c7315b0ebadf4c21ba4efdfc80cdd78c','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','719f52fe8a679c0eea481307f99d0423','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('57db2aed55904d3ab0f750b03908a3e6','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('b2a6a963a528435d9e074b674acea0d2','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message
    that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds
            after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','95c842e7e47b7233dbd7caf90f5f3673','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('b2579776481b42ddaf3fbfcaa380b764','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('a85fe45726b545c9a482ec20221767b4','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages
    back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or
    keeps the server waiting for `timeout` seconds, close its connection and
    keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','620c52aad6491ea5649386b768a4cbc9','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('81a9569f2ad04619830256411d98d297','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('1630e3f8b4f348b5b83ead2a3d34e75b','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('20b2a99e4dbc42a38525797d67efce90','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','006a8789c6f74c13b524cd42f95ed633');
INSERT INTO "source_cell" VALUES('5561b54bf5b84de68d7525b19449fb85','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','006a8789c6f74c13b524cd42f95ed633');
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
INSERT INTO "submitted_assignment" VALUES('957e858ae06148fc92cd658a82ef06f2','93981d56977b4424bda885908e37d6e9','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('0ddf21f666954239a44e960d43beb6f6','93981d56977b4424bda885908e37d6e9','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('0884096d899448aea1aef4e0b50b2c20','957e858ae06148fc92cd658a82ef06f2','006a8789c6f74c13b524cd42f95ed633',0,2.6);
INSERT INTO "submitted_notebook" VALUES('0b3af9b5aa50432994a523b03fdb8576','0ddf21f666954239a44e960d43beb6f6','006a8789c6f74c13b524cd42f95ed633',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
