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
INSERT INTO "assignment" VALUES('ee5cc6456e164ad4b4589484407a59b2','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('6e07036900a348ee8e60d5c9fb421c5a','check-encode','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('fa7408e193b84adb90434c29c9abe267','check-decoder','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('f50b62e4cedc49a3b805d523200ee3d8','check-exchange','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('506035c9a15f4426a3d3bb90bb4defd0','check-serve','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('1373ff93f7eb4fad8b3792249a922f8b','reflection-patience','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('1aeeb33951434a029a745f9905c49698','reflection-silence','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('e9b51d28cc8e4a7ba3c0e27b00f18b27','reflection-limit','8ab09d9b61594105acf70ba99b7f56f0','GradeCell');
INSERT INTO "base_cell" VALUES('f88ceed9e66d4c9aaf2438bd8aa18b34','encode','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
INSERT INTO "base_cell" VALUES('e22e12b778aa4583a3a7e91758bd7524','decoder','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
INSERT INTO "base_cell" VALUES('fc557b10ee3f41d1bdc3712c343a705c','exchange','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
INSERT INTO "base_cell" VALUES('e2101423e7d744728c9714993372210c','serve','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
INSERT INTO "base_cell" VALUES('6ece76788aa940bf80124ab237833486','reflection-patience','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
INSERT INTO "base_cell" VALUES('4de82dc2198641af863db0484bcd918b','reflection-silence','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
INSERT INTO "base_cell" VALUES('636edc6d9ce64e2caf69e524e1dd471d','reflection-limit','8ab09d9b61594105acf70ba99b7f56f0','SolutionCell');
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
INSERT INTO "comment" VALUES('463d9dcf6afe4f83bd7e2903f29a17bb','653e6e1b116949cf8e36bfb6d649f65b','f88ceed9e66d4c9aaf2438bd8aa18b34','No response.',NULL);
INSERT INTO "comment" VALUES('37cf26127b264d4891bf3f1f1f2f8657','653e6e1b116949cf8e36bfb6d649f65b','e22e12b778aa4583a3a7e91758bd7524','No response.',NULL);
INSERT INTO "comment" VALUES('c97aa50e0b3d427dafcf6bec868bb612','653e6e1b116949cf8e36bfb6d649f65b','fc557b10ee3f41d1bdc3712c343a705c','No response.',NULL);
INSERT INTO "comment" VALUES('8d3615bdd311492b93559243b50d76a2','653e6e1b116949cf8e36bfb6d649f65b','e2101423e7d744728c9714993372210c','No response.',NULL);
INSERT INTO "comment" VALUES('7d40f332576d453bbfc516db6997acfa','653e6e1b116949cf8e36bfb6d649f65b','6ece76788aa940bf80124ab237833486','No response.',NULL);
INSERT INTO "comment" VALUES('8dcdbc56221e4d92be26bb3a75758df7','653e6e1b116949cf8e36bfb6d649f65b','4de82dc2198641af863db0484bcd918b','No response.',NULL);
INSERT INTO "comment" VALUES('5c97c462f9514a99b66b942b30f0c19a','653e6e1b116949cf8e36bfb6d649f65b','636edc6d9ce64e2caf69e524e1dd471d','No response.',NULL);
INSERT INTO "comment" VALUES('e529e47a057f49f7a6a113b4ddf97b85','23e1ef397bf54e61bd6fdda54aff9349','f88ceed9e66d4c9aaf2438bd8aa18b34','No response.',NULL);
INSERT INTO "comment" VALUES('f2f59fb6af82490888f80ee932514956','23e1ef397bf54e61bd6fdda54aff9349','e22e12b778aa4583a3a7e91758bd7524','No response.',NULL);
INSERT INTO "comment" VALUES('a5d37d2f65764536bd299701bb10fc9e','23e1ef397bf54e61bd6fdda54aff9349','fc557b10ee3f41d1bdc3712c343a705c','No response.',NULL);
INSERT INTO "comment" VALUES('d1c458d018214bcb96e726ee68971b18','23e1ef397bf54e61bd6fdda54aff9349','e2101423e7d744728c9714993372210c','No response.',NULL);
INSERT INTO "comment" VALUES('4d223caf42fa486a8aed59e9ea2ab5d4','23e1ef397bf54e61bd6fdda54aff9349','6ece76788aa940bf80124ab237833486','No response.',NULL);
INSERT INTO "comment" VALUES('6697b82cfaa54de0b0bfef26c1461e9d','23e1ef397bf54e61bd6fdda54aff9349','4de82dc2198641af863db0484bcd918b','No response.',NULL);
INSERT INTO "comment" VALUES('12222abb8b10440f98e3d5d75edfacea','23e1ef397bf54e61bd6fdda54aff9349','636edc6d9ce64e2caf69e524e1dd471d','No response.',NULL);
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
INSERT INTO "ds101_due_dates" VALUES('ee5cc6456e164ad4b4589484407a59b2','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('07e97aaa15674198921d00a0b1cb2a0f','26663 days, 0:00:00');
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:721001a08ab5d7ae362e1ef2e09c41ad335822cf0e230038e75a2790e59622',5,'1.1.3');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',1288199268,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',9.0,11.0,'[["first", "holds"]]','',1730250081,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',5.0,7.0,'[["first", "holds"]]','',1017990269,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',5.0,8.0,'[["first", "holds"]]','',1289693507,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',3.0,4.0,'[["first", "holds"]]','',1288199268,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',9.0,11.0,'[["first", "holds"]]','',1730250081,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',5.0,7.0,'[["first", "holds"]]','',1017990269,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',5.0,8.0,'[["first", "holds"]]','',1289693507,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','fd8d85d3b249193d360e16ed8a102a8c00be9079d0a16f19a92ff9498756dd5d','','["it was run"]',1.5,'2027-01-01 22:26:58.799774');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','81261aa238276b1570a4e8ecc5f2e374d991295b119204305bd54de0557c23e1','','["it was run"]',1.5,'2027-01-01 22:26:59.142821');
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
INSERT INTO "grade" VALUES('b23b10aa11734fe8a062621331deb764','653e6e1b116949cf8e36bfb6d649f65b','6e07036900a348ee8e60d5c9fb421c5a',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('38f24195ed7f41a68d2ed27a810d431f','653e6e1b116949cf8e36bfb6d649f65b','fa7408e193b84adb90434c29c9abe267',9.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('7e6afd33c6954684ba44fcb9887ac968','653e6e1b116949cf8e36bfb6d649f65b','f50b62e4cedc49a3b805d523200ee3d8',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('1fe3cfa272594606a11e47de7d62ebba','653e6e1b116949cf8e36bfb6d649f65b','506035c9a15f4426a3d3bb90bb4defd0',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('dfde219f617a4c42a38e9d383e41d7ba','653e6e1b116949cf8e36bfb6d649f65b','1373ff93f7eb4fad8b3792249a922f8b',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('25e07685db4c43c0837d068324483d57','653e6e1b116949cf8e36bfb6d649f65b','1aeeb33951434a029a745f9905c49698',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d2a63e9cd2f74e00b172cf2b50a378d5','653e6e1b116949cf8e36bfb6d649f65b','e9b51d28cc8e4a7ba3c0e27b00f18b27',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('fb31a621299a4f308b3c6635b4dc7385','23e1ef397bf54e61bd6fdda54aff9349','6e07036900a348ee8e60d5c9fb421c5a',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d658f19c2dc842d2a5680265ab28d707','23e1ef397bf54e61bd6fdda54aff9349','fa7408e193b84adb90434c29c9abe267',9.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ef46cd635d714be5884a10da44c6bdc5','23e1ef397bf54e61bd6fdda54aff9349','f50b62e4cedc49a3b805d523200ee3d8',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('2d94b7f06dee4bbcafe590084a3f9471','23e1ef397bf54e61bd6fdda54aff9349','506035c9a15f4426a3d3bb90bb4defd0',5.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('5f6ec1fef01b43ee91f5b00f9ab53b1c','23e1ef397bf54e61bd6fdda54aff9349','1373ff93f7eb4fad8b3792249a922f8b',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('ea5a8907c02a41bba77df4ffd2e571b5','23e1ef397bf54e61bd6fdda54aff9349','1aeeb33951434a029a745f9905c49698',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('697d610df7584941a4d2755416672d69','23e1ef397bf54e61bd6fdda54aff9349','e9b51d28cc8e4a7ba3c0e27b00f18b27',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('6e07036900a348ee8e60d5c9fb421c5a',4.0,'code');
INSERT INTO "grade_cells" VALUES('fa7408e193b84adb90434c29c9abe267',11.0,'code');
INSERT INTO "grade_cells" VALUES('f50b62e4cedc49a3b805d523200ee3d8',7.0,'code');
INSERT INTO "grade_cells" VALUES('506035c9a15f4426a3d3bb90bb4defd0',8.0,'code');
INSERT INTO "grade_cells" VALUES('1373ff93f7eb4fad8b3792249a922f8b',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('1aeeb33951434a029a745f9905c49698',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('e9b51d28cc8e4a7ba3c0e27b00f18b27',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('8ab09d9b61594105acf70ba99b7f56f0','lab01-framing','ee5cc6456e164ad4b4589484407a59b2','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('f88ceed9e66d4c9aaf2438bd8aa18b34');
INSERT INTO "solution_cells" VALUES('e22e12b778aa4583a3a7e91758bd7524');
INSERT INTO "solution_cells" VALUES('fc557b10ee3f41d1bdc3712c343a705c');
INSERT INTO "solution_cells" VALUES('e2101423e7d744728c9714993372210c');
INSERT INTO "solution_cells" VALUES('6ece76788aa940bf80124ab237833486');
INSERT INTO "solution_cells" VALUES('4de82dc2198641af863db0484bcd918b');
INSERT INTO "solution_cells" VALUES('636edc6d9ce64e2caf69e524e1dd471d');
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
INSERT INTO "source_cell" VALUES('a39fb0b71aca4ef0b4484cd7b64ce1bb','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('b7203e69868343c7b894bb74af9ce106','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('8247e5f1615a43d49c8c2ecb8c713056','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('cd6be04ec6dd44089e4a9b1524cddb26','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('b3dbed2a89f34e438678f2277539b594','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('3a09b21380004661844006fa34622eea','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('78ef5c3cdba64a188bffb613a3010d7b','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('b118e8d5d3fa49759b03c6bc618ecb98','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('64ce9cb9c0c3457b9cab9a74e0278fcb','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('ec568f0087bd4e38b47df8e0b174a3be','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','8ab09d9b61594105acf70ba99b7f56f0');
INSERT INTO "source_cell" VALUES('64361874ed5b4e7b99c8ba66eca8a436','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','8ab09d9b61594105acf70ba99b7f56f0');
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
INSERT INTO "submitted_assignment" VALUES('5b741080ebf246dda8c8b5d902462538','ee5cc6456e164ad4b4589484407a59b2','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('07e97aaa15674198921d00a0b1cb2a0f','ee5cc6456e164ad4b4589484407a59b2','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('653e6e1b116949cf8e36bfb6d649f65b','5b741080ebf246dda8c8b5d902462538','8ab09d9b61594105acf70ba99b7f56f0',0,4.4);
INSERT INTO "submitted_notebook" VALUES('23e1ef397bf54e61bd6fdda54aff9349','07e97aaa15674198921d00a0b1cb2a0f','8ab09d9b61594105acf70ba99b7f56f0',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
