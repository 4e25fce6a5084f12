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
INSERT INTO "assignment" VALUES('215c13be30ff40519198de88d4ee6ae5','lab01-framing','2026-01-01 23:59:59.999999','ds101');
CREATE TABLE base_cell (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	notebook_id VARCHAR(32) NOT NULL, 
	type VARCHAR(50), 
	PRIMARY KEY (id), 
	UNIQUE (name, notebook_id, type), 
	FOREIGN KEY(notebook_id) REFERENCES notebook (id)
);
INSERT INTO "base_cell" VALUES('7db379b303cb41b9aea656269f559786','check-encode','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('a1dd44a1bb14445cb257a3e15605f72a','check-decoder','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('cae199477d474cd5b62d38fee6ec8d8d','check-exchange','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('c33a983fb7294d1c9d360639b6050a8a','check-serve','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('50910e9a74a5467ab5161a0a5f70c38a','reflection-patience','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('d138afedec5a43c4a1f52f7c2b785a95','reflection-silence','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('21ac379217d34bf1a301384914b25b4a','reflection-limit','89e6ffce40064280b8cd732201cd3619','GradeCell');
INSERT INTO "base_cell" VALUES('dcfba9d21bcb4f379784a0c90f27f2ce','encode','89e6ffce40064280b8cd732201cd3619','SolutionCell');
INSERT INTO "base_cell" VALUES('2030f0733baf4755902ba542340579dc','decoder','89e6ffce40064280b8cd732201cd3619','SolutionCell');
INSERT INTO "base_cell" VALUES('0000ed31e55f4b32ae64b7004d284049','exchange','89e6ffce40064280b8cd732201cd3619','SolutionCell');
INSERT INTO "base_cell" VALUES('aac18e5774f54939be87d68ee45d4d69','serve','89e6ffce40064280b8cd732201cd3619','SolutionCell');
INSERT INTO "base_cell" VALUES('5fb34cc7b4fd445b8e9638c870f9feaf','reflection-patience','89e6ffce40064280b8cd732201cd3619','SolutionCell');
INSERT INTO "base_cell" VALUES('f8aae772e90e4831aba211e6243f7fbb','reflection-silence','89e6ffce40064280b8cd732201cd3619','SolutionCell');
INSERT INTO "base_cell" VALUES('b20778e9456c49d7bbae96f2041f351e','reflection-limit','89e6ffce40064280b8cd732201cd3619','SolutionCell');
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
INSERT INTO "comment" VALUES('207aa6cd8b6a4a85b9800336c3895fcc','af54442fed024a189528b8bc9aefc99b','dcfba9d21bcb4f379784a0c90f27f2ce','No response.',NULL);
INSERT INTO "comment" VALUES('850e46c6a37e446986e040800aa58ee0','af54442fed024a189528b8bc9aefc99b','2030f0733baf4755902ba542340579dc','No response.',NULL);
INSERT INTO "comment" VALUES('a93461be871f4f849ff9feadd023a82a','af54442fed024a189528b8bc9aefc99b','0000ed31e55f4b32ae64b7004d284049','No response.',NULL);
INSERT INTO "comment" VALUES('80ae222d4ca14d4782cc459d16a40050','af54442fed024a189528b8bc9aefc99b','aac18e5774f54939be87d68ee45d4d69','No response.',NULL);
INSERT INTO "comment" VALUES('d843beb3eca246fb9b735b43e02cade1','af54442fed024a189528b8bc9aefc99b','5fb34cc7b4fd445b8e9638c870f9feaf','No response.',NULL);
INSERT INTO "comment" VALUES('fb7371da13884a2795d9cdadd966f93c','af54442fed024a189528b8bc9aefc99b','f8aae772e90e4831aba211e6243f7fbb','No response.',NULL);
INSERT INTO "comment" VALUES('7e13b812a1fd4fb4ac1c7942232dceed','af54442fed024a189528b8bc9aefc99b','b20778e9456c49d7bbae96f2041f351e','No response.',NULL);
INSERT INTO "comment" VALUES('70f5e24490e94a5ab8563b2ee9f0958d','9de6417118e24b0ebda1db1fe61fcd03','dcfba9d21bcb4f379784a0c90f27f2ce','No response.',NULL);
INSERT INTO "comment" VALUES('9e9a71df5aa146db97e709bfafdf47af','9de6417118e24b0ebda1db1fe61fcd03','2030f0733baf4755902ba542340579dc','No response.',NULL);
INSERT INTO "comment" VALUES('13d52a8c939544a7bd08bcdd6e914ac5','9de6417118e24b0ebda1db1fe61fcd03','0000ed31e55f4b32ae64b7004d284049','No response.',NULL);
INSERT INTO "comment" VALUES('a58d8750867e4679bf72e14e916496d1','9de6417118e24b0ebda1db1fe61fcd03','aac18e5774f54939be87d68ee45d4d69','No response.',NULL);
INSERT INTO "comment" VALUES('8837c18ff5b140a9907545a9c4c79c8f','9de6417118e24b0ebda1db1fe61fcd03','5fb34cc7b4fd445b8e9638c870f9feaf','No response.',NULL);
INSERT INTO "comment" VALUES('5ac69b16a5404f8fb7a3560e873b69a7','9de6417118e24b0ebda1db1fe61fcd03','f8aae772e90e4831aba211e6243f7fbb','No response.',NULL);
INSERT INTO "comment" VALUES('22cbc35291554cffbf70e2484d6d3bba','9de6417118e24b0ebda1db1fe61fcd03','b20778e9456c49d7bbae96f2041f351e','No response.',NULL);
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
INSERT INTO "ds101_due_dates" VALUES('215c13be30ff40519198de88d4ee6ae5','2026-01-01 23:59:59.999999');
INSERT INTO "ds101_due_dates" VALUES('f722687144c44f8c993b8aece38ff59d','26663 days, 0:00:00');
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
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-encode','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-decoder','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-exchange','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','ada','check-serve','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-encode','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-decoder','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-exchange','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
INSERT INTO "ds101_grade_releases" VALUES('lab01-framing','bob','check-serve','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c',4,'1.0.1');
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
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-encode','[3, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-exchange','[3, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','ada','check-serve','[3, 3, 2]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-encode','[3, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-decoder','[2, 2, 2, 1, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-exchange','[3, 1, 2, 1]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
INSERT INTO "ds101_mark_versions" VALUES('lab01-framing','bob','check-serve','[3, 3, 2]','v:266a4a5b48fd6ec86d4eedb9af2323c5a36834fc8ea88e94dce2a2c98f812c');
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
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-encode','["lab01", ["encode"], "", 4.0]',0.0,4.0,'[["first", "holds"]]','',236982270,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-decoder','["lab01", ["Decoder"], "", 11.0]',2.0,11.0,'[["first", "holds"]]','',1745194082,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-exchange','["lab01", ["exchange"], "", 7.0]',4.0,7.0,'[["first", "holds"]]','',1048178452,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','ada','check-serve','["lab01", ["serve"], "", 8.0]',3.0,8.0,'[["first", "holds"]]','',1814919051,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-encode','["lab01", ["encode"], "", 4.0]',0.0,4.0,'[["first", "holds"]]','',236982270,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-decoder','["lab01", ["Decoder"], "", 11.0]',2.0,11.0,'[["first", "holds"]]','',1745194082,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-exchange','["lab01", ["exchange"], "", 7.0]',4.0,7.0,'[["first", "holds"]]','',1048178452,1,0);
INSERT INTO "ds101_marks" VALUES('lab01-framing','bob','check-serve','["lab01", ["serve"], "", 8.0]',3.0,8.0,'[["first", "holds"]]','',1814919051,1,0);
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
INSERT INTO "ds101_submissions" VALUES('lab01-framing','ada','3449447ddd88bde335168a868bd574872cc42cb7d66b76136cd60f7759364d99','','["it was run"]',1.5,'2026-12-30 21:35:48.035255');
INSERT INTO "ds101_submissions" VALUES('lab01-framing','bob','712555b566bfd0c5649aa2a95339267f4a1639053ef15f99116867eecc93f778','','["it was run"]',1.5,'2026-12-30 21:35:48.181517');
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
INSERT INTO "grade" VALUES('f0d1556ef54e44bc990d67f3b36396ba','af54442fed024a189528b8bc9aefc99b','7db379b303cb41b9aea656269f559786',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('bad254c29e0b4fe0a9caf342ce07fe29','af54442fed024a189528b8bc9aefc99b','a1dd44a1bb14445cb257a3e15605f72a',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c8f8eee76bac4c83b494c3f422c2fbca','af54442fed024a189528b8bc9aefc99b','cae199477d474cd5b62d38fee6ec8d8d',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('c3d58098739d4a8c87cbf1cdb2e1244a','af54442fed024a189528b8bc9aefc99b','c33a983fb7294d1c9d360639b6050a8a',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a7b447f0a1884103a687a0bd9e1c4bbf','af54442fed024a189528b8bc9aefc99b','50910e9a74a5467ab5161a0a5f70c38a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('8982fa7412d44aa2bfc424599f35a727','af54442fed024a189528b8bc9aefc99b','d138afedec5a43c4a1f52f7c2b785a95',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('e0b9d4d7ce284a6ca8f944587dc0bac8','af54442fed024a189528b8bc9aefc99b','21ac379217d34bf1a301384914b25b4a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('9284f0fc766f41869aa01858f5d647b7','9de6417118e24b0ebda1db1fe61fcd03','7db379b303cb41b9aea656269f559786',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('a2fcc74e2f7945e1a5422b78bf72fad0','9de6417118e24b0ebda1db1fe61fcd03','a1dd44a1bb14445cb257a3e15605f72a',2.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('d5b9848e46aa4cb99080896e117e1975','9de6417118e24b0ebda1db1fe61fcd03','cae199477d474cd5b62d38fee6ec8d8d',4.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('dc41e2f8251f4f80a9d7b06917538d94','9de6417118e24b0ebda1db1fe61fcd03','c33a983fb7294d1c9d360639b6050a8a',3.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('3fc4fa7bfc424132ae3b3e0be7eca476','9de6417118e24b0ebda1db1fe61fcd03','50910e9a74a5467ab5161a0a5f70c38a',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('f2126dd405e24f19a13e0268625967b3','9de6417118e24b0ebda1db1fe61fcd03','d138afedec5a43c4a1f52f7c2b785a95',0.0,NULL,NULL,0);
INSERT INTO "grade" VALUES('b68939e99fb040b28d14aef88ab6a351','9de6417118e24b0ebda1db1fe61fcd03','21ac379217d34bf1a301384914b25b4a',0.0,NULL,NULL,0);
CREATE TABLE grade_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "grade_cells" VALUES('7db379b303cb41b9aea656269f559786',4.0,'code');
INSERT INTO "grade_cells" VALUES('a1dd44a1bb14445cb257a3e15605f72a',11.0,'code');
INSERT INTO "grade_cells" VALUES('cae199477d474cd5b62d38fee6ec8d8d',7.0,'code');
INSERT INTO "grade_cells" VALUES('c33a983fb7294d1c9d360639b6050a8a',8.0,'code');
INSERT INTO "grade_cells" VALUES('50910e9a74a5467ab5161a0a5f70c38a',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('d138afedec5a43c4a1f52f7c2b785a95',2.0,'markdown');
INSERT INTO "grade_cells" VALUES('21ac379217d34bf1a301384914b25b4a',2.0,'markdown');
CREATE TABLE notebook (
	id VARCHAR(32) NOT NULL, 
	name VARCHAR(128) NOT NULL, 
	assignment_id VARCHAR(32), 
	kernelspec VARCHAR(1024), 
	PRIMARY KEY (id), 
	UNIQUE (name, assignment_id), 
	FOREIGN KEY(assignment_id) REFERENCES assignment (id)
);
INSERT INTO "notebook" VALUES('89e6ffce40064280b8cd732201cd3619','lab01-framing','215c13be30ff40519198de88d4ee6ae5','{"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"}');
CREATE TABLE solution_cells (
	id VARCHAR(32) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
INSERT INTO "solution_cells" VALUES('dcfba9d21bcb4f379784a0c90f27f2ce');
INSERT INTO "solution_cells" VALUES('2030f0733baf4755902ba542340579dc');
INSERT INTO "solution_cells" VALUES('0000ed31e55f4b32ae64b7004d284049');
INSERT INTO "solution_cells" VALUES('aac18e5774f54939be87d68ee45d4d69');
INSERT INTO "solution_cells" VALUES('5fb34cc7b4fd445b8e9638c870f9feaf');
INSERT INTO "solution_cells" VALUES('f8aae772e90e4831aba211e6243f7fbb');
INSERT INTO "solution_cells" VALUES('b20778e9456c49d7bbae96f2041f351e');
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
INSERT INTO "source_cell" VALUES('2928ff429ead4d45bc7bf10ae62fda8f','encode','code',0,'def encode(message: str) -> bytes:
    """Return the frame for a message: a 4-byte big-endian length, followed by the payload.

    The payload is the message in UTF-8, and the length counts the bytes of the payload.

    Raises:
        FrameTooLarge: If the payload is longer than LIMIT bytes.
    """
    raise NotYet  # your code, in place of this line','23cfb66997f25b6980f418a81d457d27','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('5dc3461a80b345f9bac0c7d26d837cce','check-encode','code',1,'seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab01", encode, seed=seed, size=size)','b94cec1725c8194d82e92b3a4cc83209','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('fbf5d5f8fc2c425f891f8eb677fc5edf','decoder','code',0,'class Decoder:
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
        raise NotYet  # your code, in place of this line','8accc32c21089127ab8ce5374c24be22','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('b4d6ad5efc424f9b90b0536effde2a59','check-decoder','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab01", Decoder, seed=seed, size=size)','8126d9da899a6e951dbfb597977760e6','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('775c515ff85c445f9cd208f3f092965c','exchange','code',0,'def exchange(connection: socket.socket, message: str, timeout: float) -> str:
    """Send a message and return the single message that the peer sends in reply.

    Raises:
        TimeoutError: If the reply is not complete `timeout` seconds after the call began.
        Truncated: If the stream ends before the reply is complete.
    """
    raise NotYet  # your code, in place of this line','60871c705278fe88eb5e856743bab503','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('00c1740b0c5e43018595a481751cddb5','check-exchange','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab01", exchange, seed=seed, size=size)','f2dbdf056bbdd8d043032faeadfb110e','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('0156f04d66704fe3ad76a1973bafc193','serve','code',0,'def serve(listener: socket.socket, timeout: float) -> None:
    """Accept clients forever, and echo each client''s messages back to it in order.

    If a client violates the framing protocol, sends invalid UTF-8, crashes, or keeps the server
    waiting for `timeout` seconds, close its connection and keep serving the other clients.
    """
    raise NotYet  # your code, in place of this line','1064ddce0650872809a65ed37300db70','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('80eee1452a5f400eb61ff8ee0183df5e','check-serve','code',1,'seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2084, 1
### END HIDDEN TESTS
check("lab01", serve, seed=seed, size=size)','0b391e342c7db2ec1da4d722ab0b6497','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('d6a869b8321d4d5fba759bdd015fc129','reflection-patience','markdown',0,'YOUR ANSWER HERE','b37d5fc9d17ab64e07d6cec50921f3aa','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('e0ea729d2d4d43ff8b656893ae8e296a','reflection-silence','markdown',0,'YOUR ANSWER HERE','35bac3e559807f6c2ab052880a6df6cf','89e6ffce40064280b8cd732201cd3619');
INSERT INTO "source_cell" VALUES('0813fd9f442d4d3a86683f656d506d20','reflection-limit','markdown',0,'YOUR ANSWER HERE','2ee6d85a544b07224ff3bf6ba1527a3b','89e6ffce40064280b8cd732201cd3619');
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
INSERT INTO "submitted_assignment" VALUES('1e86e813d41040c89891930aec229949','215c13be30ff40519198de88d4ee6ae5','ada','2026-01-03 12:00:00.000000',NULL);
INSERT INTO "submitted_assignment" VALUES('f722687144c44f8c993b8aece38ff59d','215c13be30ff40519198de88d4ee6ae5','bob','2026-01-03 12:00:00.000000','2043-01-01 00:00:00.000000');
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
INSERT INTO "submitted_notebook" VALUES('af54442fed024a189528b8bc9aefc99b','1e86e813d41040c89891930aec229949','89e6ffce40064280b8cd732201cd3619',0,1.8);
INSERT INTO "submitted_notebook" VALUES('9de6417118e24b0ebda1db1fe61fcd03','f722687144c44f8c993b8aece38ff59d','89e6ffce40064280b8cd732201cd3619',0,NULL);
CREATE TABLE task_cells (
	id VARCHAR(32) NOT NULL, 
	max_score FLOAT NOT NULL, 
	cell_type VARCHAR(8) NOT NULL, 
	PRIMARY KEY (id), 
	FOREIGN KEY(id) REFERENCES base_cell (id)
);
COMMIT;
